using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>Computes the steps of a transaction's undo, which passes through the same states in the reverse order.</summary>
internal sealed class UndoSteps
{
    private readonly ReplicatedRecord _record;
    private readonly ILookup<string?, string> _properties;   // Only of the items that have several steps.

    private UndoSteps(ReplicatedRecord record, HashSet<string> repeatedKeys)
    {
        _record = record;
        _properties = (repeatedKeys.Count == 0 ? [] : record.AllFieldNames)
            .Select(ItemLayout.ParseField)
            .Where(field => field.Key is not null && repeatedKeys.Contains(field.Key))
            .ToLookup(field => field.Key, field => field.Property, StringComparer.Ordinal);
    }

    /// <summary>Returns the steps that undo some entries of a map, which are in ascending order.</summary>
    public static List<ItemStep> Of(ReplicatedRecord record, IEnumerable<int> undone)
    {
        var (writes, read) = (new List<Write>(), new HashSet<int>());
        foreach (int entry in undone.Where(entry => !read.Contains(entry)))
        {
            var parts = TransactionPart.From(record.Scope, entry);
            read.UnionWith(parts);
            writes.Add(new(entry, parts[^1], StepsIn([.. parts.Select(record.Scope.PayloadOf)])));
        }
        var counts = writes.SelectMany(write => write.Steps).CountBy(step => step.Key, StringComparer.Ordinal);
        var undo = new UndoSteps(record, [.. counts.Where(count => count.Value > 1).Select(count => count.Key)]);
        return [.. writes.SelectMany(undo.OppositesOf).Reverse()];
    }

    private sealed record Write(int First, int Last, List<ItemStep> Steps);

    private static List<ItemStep> StepsIn(Literal.Map[] parts)
    {
        if (ItemTransaction.IsEcho(parts[0])) return [];
        return TransactionSteps.Read(parts) is [_, ..] steps ? steps : [.. parts.SelectMany(ItemTransaction.KeysOf).Select(key => new ItemStep(key))];
    }

    private IEnumerable<ItemStep> OppositesOf(Write write)
    {
        var log = _record.Scope.Log;
        RecordView start = _record.View(log.VersionOf(log.PrevOf(write.First))), end = _record.View(log.VersionOf(write.Last));
        // Read one version after the other, because only the last payload is cached.
        string[] repeated = [.. write.Steps.Select(step => step.Key).Where(_properties.Contains).Distinct(StringComparer.Ordinal)];
        var states = repeated.ToDictionary(key => key, key => Read(start, key), StringComparer.Ordinal);
        var results = repeated.ToDictionary(key => key, key => Read(end, key), StringComparer.Ordinal);
        foreach (var step in write.Steps)
        {
            if (!states.TryGetValue(step.Key, out var before))
            {
                yield return step;
                continue;
            }
            states[step.Key] = step.Values is null ? results[step.Key] : Apply(step.Values, before);
            yield return ItemStep.Between(step.Key, states[step.Key], before);
        }
    }

    private Literal.Map? Read(RecordView view, string key)
    {
        if (ItemLayout.AddedValueOf(view.Candidates(ItemLayout.Field(key, ""))) is not { } added) return null;
        var changed = _properties[key].Where(name => name.Length > 0)
            .Select(name => (name, ItemLayout.ValueOf(added, name, view.SummedCandidates(ItemLayout.Field(key, name)))));
        return Apply(Literal.Map.Of([.. changed]), added as Literal.Map);
    }

    private static Literal.Map Apply(Literal.Map values, Literal.Map? item)
    {
        var merged = Literal.Map.FromPairs([.. (item ?? Literal.Map.Empty).Entries, .. values.Entries]);
        return Literal.Map.FromPairs([.. merged.Entries.ToArray().Where(property => !property.Value.Equals(ItemLayout.Absent))]);
    }
}
