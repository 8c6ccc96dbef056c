using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Packs the items of one <see cref="GroupMapMessages.PutAll"/> into transactions, and judges each in turn. It writes nothing.</summary>
/// <remarks>
/// A refused transaction is halved, because its items may pass separately: the rules may need too many steps, or look for an earlier item in
/// <c>old</c>. So only an item that is refused alone refuses the call.
/// </remarks>
internal sealed class PutPlanner(GroupView view, GroupMapMessages.PutAll put)
{
    private readonly ViewFrame _now = view.Show();
    private readonly int[] _bytes = Array.ConvertAll(put.Items, item => item.Key.Length + item.Text.Length + OperationBytes);
    private readonly Dictionary<string, StoredItem> _fallbacks = put.Fallbacks.ToDictionary(item => item.Key, StringComparer.Ordinal);
    private readonly Dictionary<string, StoredItem> _seen = put.Seen.ToDictionary(item => item.Key, StringComparer.Ordinal);
    private readonly Dictionary<string, string> _lastOrders = [];
    private GroupItems _planned = view.Shown;

    /// <summary>The transactions, in order. They may be written only if <see cref="Plan"/> has returned null.</summary>
    public List<Literal.Map> Transactions { get; } = [];

    /// <summary>Returns the refusal of the first item that cannot be written, or null.</summary>
    public ObjectProtocol.Refused? Plan()
    {
        if (put.MustPassAlone && _planned.Rules.MayRead(put.Map)) return new(Dependent);
        for (int next = 0, countMax = ItemsMax, accepted = 0; next < put.Items.Length;)
        {
            int count = CountThatFits(next, countMax);
            var refused = TryAdd(put.Items.AsSpan(next, count));
            if (refused is not null && count > 1)
            {
                (countMax, accepted) = (count / 2, 0);
                continue;
            }
            if (refused is not null && !TryAddFallback(put.Items[next].Key)) return Naming(put.Items[next].Key, refused);
            next += count;
            if (++accepted % AcceptedBeforeDoubling == 0) countMax = Math.Min(2 * countMax, ItemsMax);
        }
        return null;
    }

    /// <summary>Answers <see cref="GroupMapMessages.JudgeEach"/>. In a shared transaction, an item could pass only because of its neighbours.</summary>
    public static object JudgeEach(GroupView view, GroupMapMessages.JudgeEach query)
    {
        if (view.OwnAuthor is null) return new Reject(RejectCode.InvalidOperation, "this device may not write in the group");
        var planner = new PutPlanner(view, query.Put with { Items = [] });
        return Array.ConvertAll(query.Put.Items, item => planner.TryAdd([item])?.Why.Detail ?? "");
    }

    private int CountThatFits(int first, int countMax)
    {
        int count = 1, bytes = _bytes[first];
        while (count < countMax && first + count < _bytes.Length && (bytes += _bytes[first + count]) <= TransactionLimits.BytesMax) count++;
        return count;
    }

    private bool TryAddFallback(string key) => _fallbacks.TryGetValue(key, out var fallback) && TryAdd([fallback]) is null;

    // Each draft begins at the present items, because the earlier transactions have other keys.
    private ObjectProtocol.Refused? TryAdd(ReadOnlySpan<StoredItem> items)
    {
        var (draft, isEmpty) = (new TransactionDraft(_now.Settlement, [], isReviewed: true) { LastOrders = _lastOrders }, true);
        foreach (var item in items)
        {
            if (FindLaterChange(item) is { } change) return new(new(RejectCode.Declined, $"{change} during the import"));
            var one = new MapMessages.Put([item]);
            var operations = GroupItemWrites.OperationsOf(one, draft.ItemsFor(put.Map, item.Key), out var why);
            if (operations is null && why != MapMessages.NothingToDo) return new(why);
            foreach (var operation in operations ?? []) draft.Add(put.Map, operation, GroupItemWrites.CountersOf(one));
            isEmpty &= operations is null;
        }
        if (isEmpty) return null;

        var transaction = draft.ToPayload();
        if (draft.LacksConditions && items.Length > 1) return new(TooManyConditions);
        if (TransactionLimits.Check(transaction, _planned.Rules) is { } malformed) return new(malformed);
        (var verdict, _planned) = _planned.Judge(transaction, view.OwnAuthor);
        if (verdict.Reason is { } reason) return RefusalOf(reason);
        Transactions.Add(transaction);
        return null;
    }

    // The draft guards only the present values, which the user has not seen if they have come after the import's reading.
    private string? FindLaterChange(StoredItem item)
    {
        if (!_seen.TryGetValue(item.Key, out var seen)) return null;
        if (_now.Items[put.Map]?[item.Key] is not { } present) return seen.Itself is null ? null : "the item was removed";
        var operation = seen.Itself is null ? GroupPayloads.Put(item.Key, item.Properties) : GroupPayloads.Update(item.Key, item.Properties);
        var overwritten = _now.Items.Rules.Maps.GetValueOrDefault(put.Map)?.Overwritten ?? [];
        if (ItemConflicts.Find(operation.With("was", seen.Properties), present).Except(overwritten).FirstOrDefault() is not { } name) return null;
        return $"{name} has become {(present[name] is { } value ? SpaceText.Seen(value) : "empty")}";
    }

    private ObjectProtocol.Refused RefusalOf(SettledReason reason)
    {
        string text = reason switch
        {
            SettledReason.RuleFails rule => GroupReasons.Of(rule),
            SettledReason.Inapplicable impossible => GroupReasons.Of(impossible, put.Map),
            _ => "a precondition does not hold",
        };
        return new(new(RejectCode.InvalidOperation, text)) { More = new SpaceRefusal(reason, null, text) };
    }

    private static ObjectProtocol.Refused Naming(string key, ObjectProtocol.Refused refused)
    {
        string text = $"the item '{Reject.Excerpt(key)}' is refused: {refused.Why.Detail}";
        return new(new(refused.Why.Code, text)) { More = refused.More is SpaceRefusal refusal ? refusal with { Text = text, Key = key } : null };
    }

    private const int ItemsMax = Limits.TransactionOperationsMax / 2;   // An item with counters can take two operations.
    private const int OperationBytes = 128;   // The JSON around an item, with the name of its map.
    private const int AcceptedBeforeDoubling = 8;   // Each doubling may waste one judgement.

    private static readonly Reject Dependent = new(RejectCode.Declined, "the rules read this map, so each item must be judged alone");

    private static readonly Reject TooManyConditions = new(RejectCode.OverLimit, "the conditions of these items do not fit into one transaction");
}
