using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Tracks the tracing spans of one object's entries, from their validation until they are stored.</summary>
internal sealed class TracedEntries(LocalObject local)
{
    private readonly List<(ContentHash Entry, DateTime Since)> _admitted = [];

    /// <summary>Validates an entry, and records a span if a trace listener is attached.</summary>
    public Judgement Admit(Entry entry)
    {
        var since = EntrySpans.Begin();
        var verdict = local.Replica.Admit(entry);
        EntrySpans.Judged(local.Replica.Id, entry.Hash, since, verdict);
        if (since != default && verdict is Judgement.Admitted) _admitted.Add((entry.Hash, DateTime.UtcNow));
        return verdict;
    }

    /// <summary>
    /// Ends the tracing spans of the entries that are now stored.
    /// Returns a copy of <paramref name="stored"/> that lists those entries in its <c>Traced</c> property.
    /// </summary>
    public ObjectProtocol.Judged Stored(ObjectProtocol.Judged stored)
    {
        if (_admitted.Count == 0) return stored;
        var durable = _admitted.FindAll(admitted => local.Durable.Contains(admitted.Entry));
        _admitted.RemoveAll(admitted => local.Durable.Contains(admitted.Entry));
        EntrySpans.Stored(local.Replica.Id, durable);
        return stored with { Traced = durable.ConvertAll(admitted => admitted.Entry) };
    }

    /// <summary>Ends the spans of all unstored entries with an error.</summary>
    public void NotStored(string why) => EntrySpans.Stored(local.Replica.Id, _admitted, new(RejectCode.NotStored, why));
}
