using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;

namespace Hhs.Sql;

/// <summary>Writes SQL edits to a space. Each SQL transaction becomes one transaction in the space.</summary>
/// <remarks>
/// Each transaction is written on the latest version of the space, so that it is checked against the changes of other writers.
/// The table may have shown an older version. So the transaction gets preconditions that the edited data is still as the table showed it.
/// Each transaction also carries an identifier (nonce) that is derived from its edits, so that a retry does not write it again.
/// </remarks>
/// <param name="space">The space.</param>
/// <param name="tables">The edited tables and the tables that they refer to, by name.</param>
internal sealed class SpaceEdits(SpaceHandle space, IReadOnlyDictionary<string, MemberEdits> tables)
{
    private readonly List<(List<Edit> Of, Task<ContentHash> Answer)> _sent = [];
    private SpaceSnapshot? _snapshot;

    /// <summary>The reason for each refused edit, by the edit's sequence number.</summary>
    public Dictionary<long, string> Refused { get; } = [];

    /// <summary>Writes the edits as transactions, and waits for their results.</summary>
    /// <param name="edits">The edits.</param>
    /// <param name="writtenNonces">The entries that were already written, by nonce.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The transactions cannot be stored now.</exception>
    public async Task WriteAsync(IEnumerable<Edit> edits, ILookup<string, ContentHash> writtenNonces, CancellationToken cancel)
    {
        // The edits of concurrent SQL transactions can be interleaved, so order the transactions by their last edit.
        // If Bob's transaction uses rows that Ann's has committed, his last edit comes after hers. So her transaction is written first.
        foreach (var all in edits.OrderBy(edit => edit.Number).GroupBy(edit => edit.TransactionId ?? edit.Id).OrderBy(all => all.Last().Number))
        {
            var (name, group) = (EditBatch.NoncePrefix + all.First().Id, all.Where(edit => !edit.IsEmpty).ToList());
            string? error = all.Key is ['?', ..] ? "the transaction has a 'begin' in hhs_together, and no 'end'"
                : group.Select(edit => tables[edit.Table].RefusalReason(edit)).FirstOrDefault(reason => reason is not null);
            if (error is not null)
            {
                Refuse(group, error);
                foreach (var edit in group) tables[edit.Table].TrackRefused(edit);
            }
            else
            {
                var transaction = new Transaction();
                var conditions = group.GroupBy(edit => edit.Table).SelectMany(of => tables[of.Key].Write(of, transaction)).Concat(References(group)).ToArray();
                if (transaction.Operations.Count == 0 || writtenNonces.Contains(name)) continue;
                // A transaction may have only a limited number of conditions, by default ConditionPartsMax.
                // If there are more, combine them into a few "all of" conditions.
                if (conditions.Length > Limits.ConditionPartsMax)
                    conditions = [.. conditions.Chunk(Limits.ConditionPartsMax - 1).Select(some => Requirement.AllOf(some))];
                var command = new SpaceMessages.Transact(conditions, transaction.Operations, OnConflict.Review);
                _sent.Add((group, space.Object.ApplyAsync(new ObjectMessages.Marked(name, command), cancel)));
                if (_sent.Count == InFlightMax) await AwaitResultsAsync(cancel).ConfigureAwait(false);
            }
        }
        await AwaitResultsAsync(cancel).ConfigureAwait(false);
    }

    // Returns preconditions that work like a foreign key check: each referenced row must exist.
    // A row needs no precondition if the same transaction inserts it.
    private IEnumerable<Requirement> References(List<Edit> edits) => (from row in edits.GroupBy(edit => (edit.Table, edit.Key))
        where row.Last().Statement != "delete"
        from reference in tables[row.Key.Table].Table.References
        where tables.ContainsKey(reference.Target)
        let cell = row.SelectMany(edit => edit.Cells).LastOrDefault(cell => cell.Key == reference.Column.Property).Value
        where cell is Literal.String or Literal.Number
        let key = SpaceText.Argument(cell)
        where !edits.Exists(edit => edit.Table == reference.Target && edit.Key == key && edit.Statement == "insert")
        select tables[reference.Target].RowExistsCondition(key)).OfType<Requirement>().Distinct();

    private async Task AwaitResultsAsync(CancellationToken cancel)
    {
        await Task.WhenAll(_sent.Select(each => each.Answer)).ContinueWith(static _ => { }, TaskScheduler.Default).ConfigureAwait(false);
        foreach (var (group, result) in _sent)
        {
            try
            {
                await result.ConfigureAwait(false);
            }
            catch (HhsException refused) when (EditWriter.IsRefusal(refused))
            {
                Refuse(group, refused is TransactionRefusedException lost ? await DescribeRefusalAsync(lost, cancel).ConfigureAwait(false)
                    : refused.Why.Code == RejectCode.OverLimit ? $"{refused.Message}: write fewer rows in one transaction" : refused.Message);
            }
        }
        _sent.Clear();
    }

    private void Refuse(List<Edit> group, string reason) => group.ForEach(edit => Refused[edit.Number] = reason);

    // Returns the message for a refused transaction.
    // If the failed precondition is about one field, the message includes the field's current value and who wrote that value.
    private async Task<string> DescribeRefusalAsync(TransactionRefusedException lost, CancellationToken cancel)
    {
        if (lost is not { FailedCondition.Literal: Literal.Map condition, Seen: { } seen }) return lost.Message;
        // An "all of" condition is evaluated until one part fails. So the last part with a result is the one that failed.
        if (condition["allOf"] is Literal.Array all && seen is Literal.Array evaluated)
            (condition, seen) = ((Literal.Map)all.Items[evaluated.Items.Length - 1], evaluated.Items[^1]);
        var (table, edits) = tables.FirstOrDefault(each => each.Value.Member.Id.ToString() == condition.Text("member"));
        if (edits?.Member is not RecordMember record || seen is not Literal.Map { Entries: [var (field, _)] }) return lost.Message;
        _snapshot ??= await space.ReadAsync([.. tables.Values.Select(each => each.Member)], cancel).ConfigureAwait(false);
        return _snapshot.FieldsOf(record).FirstOrDefault(each => each.Name == field)?.Winner is { } winner
            ? $"{table} {field.TrimEnd('/')} has {SpaceText.Argument(winner.Value!)} by now: {winner.Author} was first"
            : $"{table} has no {field.TrimEnd('/')}";
    }

    private const int InFlightMax = 500;
}
