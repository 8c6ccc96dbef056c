using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;
using Hhs.Replicas;
using static Hhs.Groups.Tests.Items.Shop;

namespace Hhs.Groups.Tests.Viewing;

/// <summary>Compares a view under random changes with the result of judging all pending writes anew.</summary>
public sealed class RandomViewTests
{
    private static readonly GroupMapMessages.Changes StockChanges = new(Stock, new MapMessages.Changes());
    private readonly FakeGroup _group = new();
    private readonly List<GroupWrite> _dropped = [];
    private readonly Dictionary<string, StoredItem> _subscribed = [], _polled = [];
    private List<object> _changes = [];
    private Position _subscribedAt = Position.Empty, _polledAt = Position.Empty;
    private Random _random = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    [Theory, MemberData(nameof(Seeds))]
    public void Subscribers_queries_verdicts_and_the_review_always_agree_with_the_shown_items(int seed)
    {
        _random = new(seed);
        _changes = _group.Subscribe(StockChanges);
        for (int step = 0; step < 300; step++)
        {
            Change();
            if (_random.Next(1 + (seed % 4)) == 0) Check();
        }
        Assert.All(_group.Warnings, warning => Assert.Contains("resembles", warning));
    }

    private void Change()
    {
        var pending = _group.Pending.Count > 0 ? _group.Pending[_random.Next(_group.Pending.Count)] : null;
        switch (_random.Next(30))
        {
            case < 5: _group.Apply(new SpaceMessages.Write(AnyTransaction())); break;
            case < 8: _group.Add(AnyTransaction()); break;
            case < 12: _group.AddPending(_group.NewWrite(AnyTransaction())); break;
            case < 17 when pending is not null: _group.Seal(_group.Pending[0]); break;
            case 17 when pending is not null: _group.Seal(pending with { Author = _random.Next(2) == 0 ? null : pending.Author }); break;
            case 18 when pending is not null: Drop(pending); break;
            case 19 when _dropped.Count > 0: AddAgain(); break;
            case 20 when pending is { IsOwn: true }: _group.Refuse(pending, EntryJudge.MayNotWrite); break;
            case 21 or 22 when _group.Review.Count > 0:
                var lost = _group.Review.GetAt(_random.Next(_group.Review.Count)).Key;
                _group.Apply(new SpaceMessages.Write(SpacePayloads.Resolve(lost, isRetried: _random.Next(2) == 0)));
                break;
            case 23: TakeOver(); break;
            case 24: _group.View.Rebase(_group.Final = ItemsSnapshot.Save(new SnapshotWriter(), [_group.Final], _group.View.Indexes)[0]); break;
            case 25 when _random.Next(3) == 0: Restart(); break;
            default: _group.Seal(AnyTransaction()); break;
        }
    }

    private Literal.Map AnyTransaction()
    {
        string key = $"k{_random.Next(6)}";
        return _random.Next(13) switch
        {
            < 3 => Put(key, _random.Next(5)),
            < 5 => Claim(key, _random.Next(5)),
            < 9 => Add(key, _random.Next(-3, 3)),
            < 11 => Delete(key),
            11 => Put(key, 1, $"M{_random.Next(3)}"),
            _ => GroupPayloads.Rules(RulesWith($"M{_random.Next(3)}", Stock)),
        };
    }

    private void Drop(GroupWrite write)
    {
        _group.Pending.Remove(write);
        _group.View.RemovePending(write.Id);
        _dropped.Add(write);
    }

    private void AddAgain()
    {
        _group.AddPending(_dropped[0]);
        _dropped.RemoveAt(0);
    }

    private void TakeOver()
    {
        _group.View.Reset(_group.Final = Empty.After(Put($"k{_random.Next(6)}", 9)));
        foreach (var (write, _) in _group.Verdicts.Values.Where(each => each.Verdict.IsLive).TakeLast(2).ToArray())
        {
            _group.Verdicts.Remove(write.Id);
            _dropped.Add(write);
        }
    }

    private void Restart()
    {
        _group.Requests.RemoveCaller(_changes);
        _group.Start();
        _changes = _group.Send(new ObjectProtocol.Subscribe(StockChanges) { From = _subscribedAt });
        ReadChanges();
    }

    private void ReadChanges()
    {
        _group.Requests.NotifySubscribers();
        foreach (object change in _changes) Apply(change, _subscribed);
        _changes.Clear();
        _subscribedAt = _group.View.Version;
    }

    private void Check()
    {
        var items = _group.Final;
        var rolledBack = _group.Review.Keys.ToHashSet();
        foreach (var write in _group.Pending)
        {
            (var verdict, items) = items.Judge(write.Transaction, write.Author);
            CheckVerdict(write.Id, verdict.Reason, isFinal: false);
            if (write.IsOwn && !verdict.IsLive) rolledBack.Add(write.Id);
        }
        foreach (var (write, verdict) in _group.Verdicts.Values.TakeLast(5)) CheckVerdict(write.Id, verdict.Reason, isFinal: true);
        foreach (var (write, reason) in _group.Review.Values.TakeLast(3)) CheckVerdict(write.Id, reason, isFinal: true);
        Assert.Equal(rolledBack.Order(), _group.Ask<Explanation[]>(new SpaceMessages.Review(0, 1000)).Select(each => each.Entry).Order());
        _group.Ask<ReviewMessages.Lost[]>(new ReviewMessages.GetLost(0, 3));
        Assert.Equal(BaseCodec.Write(new(items, [])), BaseCodec.Write(new(_group.View.Shown, [])));
        CheckItems(items.Describe());
    }

    private void CheckItems(string expected)
    {
        ReadChanges();
        Assert.Equal(expected, Describe(_subscribed.Values));
        var sorted = _group.Ask<FoundItems>(new GroupMapMessages.Read(Stock, new QueryMessages.Find(new([], [new(new(["n"]))]))));
        Assert.Equal(expected, Describe(sorted.Items));
        string key = $"k{_random.Next(6)}";
        if (_group.Ask<bool>(new RuleMessages.IsFinal(Stock, key))) Assert.Equal(_group.Final[Stock]![key], _group.View.Shown[Stock]![key]);
        if (_random.Next(10) > 0) return;
        (object? change, _polledAt) = _group.Ask<ObjectMessages.Changed>(new ObjectMessages.Since(StockChanges, _polledAt));
        Apply(change, _polled);
        Assert.Equal(expected, Describe(_polled.Values));
    }

    private void CheckVerdict(ContentHash id, SettledReason? reason, bool isFinal)
    {
        var explanation = _group.Ask<Explanation>(new SpaceMessages.Explain(id));
        Assert.Equal((reason, isFinal), (explanation.Verdict.Reason, explanation.IsFinal));
    }

    private static void Apply(object? change, Dictionary<string, StoredItem> items)
    {
        foreach (var item in (StoredItem[]?)change ?? [])
        {
            // A change is exact: it repeats no item, and removes none that is missing.
            if (items.Remove(item.Key, out var old)) Assert.NotEqual(Describe([old]), Describe([item]));
            else Assert.NotNull(item.Itself);
            if (item.Itself is not null) items.Add(item.Key, item);
        }
    }

    private static string Describe(IEnumerable<StoredItem> items) => FakeGroup.Describe(items.OrderBy(item => item.Key, StringComparer.Ordinal));
}
