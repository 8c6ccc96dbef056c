using Hhs.Login;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Hosting;

/// <summary>Takes back the second effect of transactions that count in several entries of a space. Each instance runs once.</summary>
/// <remarks>A sealed transaction cannot be rolled back, so its operations are taken back one by one.</remarks>
/// <param name="space">The space.</param>
/// <param name="repeated">The entries of each such transaction, in an order that every server agrees on.</param>
/// <param name="writer">Writes the corrections.</param>
internal sealed class RepeatedTransactions(ReplicatedSpace space, List<int[]> repeated, RepairWriter writer)
{
    private readonly Settlement _now = space.Settle(space.Scope.Log.FrontierVersion);
    private readonly Dictionary<string, Int128> _excess = new(StringComparer.Ordinal);   // By counter: repeated amounts, plus earlier corrections.
    private readonly Dictionary<(string Member, string Field), Literal?> _values = [];   // The fields as they would be without the repetitions.
    private readonly HashSet<(string Member, string Field)> _doubtfulFields = [];
    private readonly List<(string Member, Literal.Map Operation)> _corrections = [];

    /// <summary>The refused transactions. Their writes are taken back too, where they have overwritten later ones.</summary>
    public RefusedTransactions Refused { get; init; } = new(space, new());

    /// <summary>Writes the corrections, and reports the transactions that need more and have an entry from the given log index on.</summary>
    public void TakeBack(int reportFrom)
    {
        var copiesOf = repeated.SelectMany(copies => copies, (copies, entry) => (entry, copies)).DistinctBy(each => each.entry).ToDictionary();
        var seen = new HashSet<int[]>();
        foreach (int entry in OrderFrom([.. copiesOf.Keys, .. Refused.WithNewerEntries()]).Where(IsLive))
        {
            if (RetriedBy(entry) is { } retried) AddValuesOf(retried);
            var copies = copiesOf.GetValueOrDefault(entry);
            if (Corrections.IsCorrection(space, entry)) AddAmountsOf(entry);
            else if (copies is null || seen.Add(copies)) AddValuesOf(entry);
            else if (!TryAddRepetition(entry) && copies.Max() >= reportFrom) writer.Report(RepairOutcome.CountsTwice, [.. copies.Where(IsLive)]);
        }
        // The last entry keeps its elements, because the device's later transactions refer to those of the replay.
        foreach (int entry in repeated.SelectMany(copies => copies.Where(IsLive).SkipLast(1))) PlanDeletions(entry);
        PlanAmountsAndFields();
        WriteCorrections();
    }

    private DagLog Log => space.Scope.Log;

    // A correction can belong to several transactions, so a refused one is reported for all that have changed its member.
    private void WriteCorrections()
    {
        var uncorrected = new HashSet<string>(StringComparer.Ordinal);
        foreach (var correction in _corrections)
        {
            if (!writer.TryWrite(SpacePayloads.Transact([], [correction], isReviewed: false), Corrections.Nonce)) uncorrected.Add(correction.Member);
        }
        if (uncorrected.Count == 0) return;
        foreach (int[] copies in repeated)
        {
            if (OperationsOf(copies[0]).Any(each => uncorrected.Contains(each.Member))) writer.Report(RepairOutcome.NotCorrected, copies);
        }
    }

    private bool IsLive(int entry) => !_now.State.Open.ContainsKey(entry) && !_now.State.Others.Contains(entry);

    private int? RetriedBy(int entry)
    {
        if (!ContentHash.TryParse(space.Scope.PayloadOf(entry).Text("transaction"), out var transaction)) return null;
        return Corrections.IsCorrection(space, entry) && Log.TryIndex(transaction, out int retried) ? retried : null;
    }

    // Returns the end of the space's order that includes all given entries.
    private Stack<int> OrderFrom(HashSet<int> entries)
    {
        var order = new Stack<int>();
        for (var node = _now.Last!; entries.Count > 0; node = node.Before!)
        {
            order.Push(node.Entry);
            entries.Remove(node.Entry);
        }
        return order;
    }

    private void AddAmountsOf(int entry)
    {
        foreach (var (member, operation) in OperationsOf(entry).Where(each => StateOf(each.Member) is CounterState))
        {
            if (CounterPayloads.TryReadAmount(operation["amount"], out long amount)) _excess[member] = _excess.GetValueOrDefault(member) + amount;
        }
    }

    private void AddValuesOf(int entry)
    {
        foreach (var (member, operation) in OperationsOf(entry))
        {
            foreach (var (field, value) in MemberValues.WrittenBy(operation, StateOf(member)))
            {
                if (Refused.TryAdd(entry, member, field)) _values[(member, field)] = value;
                else _doubtfulFields.Add((member, field));
            }
        }
    }

    // Returns false if an operation cannot be taken back, such as an append to a log.
    private bool TryAddRepetition(int entry)
    {
        AddAmountsOf(entry);
        var operations = OperationsOf(entry).ToList();
        foreach (var (member, operation) in operations.Where(each => StateOf(each.Member) is RecordState))
            _doubtfulFields.UnionWith(RecordPayloads.FieldsOf(operation).Select(field => (member, field)));
        return operations.TrueForAll(each => StateOf(each.Member) is CounterState or RecordState || ElementsOf(each.Member) is not null);
    }

    private void PlanDeletions(int entry)
    {
        foreach (var (index, (member, operation)) in OperationsOf(entry).Index())
        {
            if (operation.Text("action") != "insert" || ElementsOf(member) is not { } view) continue;
            var id = SpaceRules.OperationId(Log.HashOf(entry), index);
            var elements = Enumerable.Range(0, view.Runs.LengthOf(operation)).Select(offset => new ElementId(id, offset));
            _corrections.AddRange(SequencePayloads.Delete(elements.Where(element => view.TryIndexOf(element, out _))).Select(delete => (member, delete)));
        }
    }

    private void PlanAmountsAndFields()
    {
        foreach (var (member, excess) in _excess.Where(counter => counter.Value != 0))
            _corrections.Add((member, CounterPayloads.Add(long.CreateSaturating(-excess))));
        foreach (var (member, field) in _doubtfulFields)
        {
            if (!_values.TryGetValue((member, field), out var value) || Equals(value, MemberValues.Read(StateOf(member)!, field))) continue;
            _corrections.Add((member, MemberValues.Write(StateOf(member)!, field, value)));
        }
    }

    private IEnumerable<(string Member, Literal.Map Operation)> OperationsOf(int entry)
    {
        var payload = space.Scope.PayloadOf(entry);
        Literal[] operations = payload["ops"] is Literal.Array all ? all.Items.ToArray() : payload.Text("action") == "op" ? [payload] : [];
        return operations.Cast<Literal.Map>().Select(each => (each.Text("member")!, (Literal.Map)each["payload"]!));
    }

    private MemberState? StateOf(string member) => ContentHash.TryParse(member, out var id) ? _now.Member(id) : null;

    private RunView? ElementsOf(string member) => StateOf(member) is not ReplayedState { IsLog: false } state ? null : state.Object switch
    {
        ReplicatedSequence list => list.View(state.Version),
        ReplicatedText text => text.View(state.Version),
        _ => null,
    };
}
