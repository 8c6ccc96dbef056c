using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Entries of one object that have spans, from their verdict until they are durable.</summary>
internal sealed class TracedEntries(LocalObject local)
{
    private readonly List<(ContentHash Entry, DateTime Since)> _admitted = [];

    /// <summary>Judges an entry, with a span if anybody listens.</summary>
    public Judgement Admit(Entry entry)
    {
        var since = EntrySpans.Begin();
        var verdict = local.Replica.Admit(entry);
        EntrySpans.Judged(local.Replica.Id, entry.Hash, since, verdict);
        if (since != default && verdict is Judgement.Admitted) _admitted.Add((entry.Hash, DateTime.UtcNow));
        return verdict;
    }

    /// <summary>Ends the spans of what is durable; answers the same news, with those entries marked.</summary>
    public ObjectProtocol.Judged Stored(ObjectProtocol.Judged stored)
    {
        if (_admitted.Count == 0) return stored;
        var durable = _admitted.FindAll(one => local.Durable.Contains(one.Entry));
        _admitted.RemoveAll(one => local.Durable.Contains(one.Entry));
        EntrySpans.Stored(local.Replica.Id, durable);
        return stored with { Traced = durable.ConvertAll(one => one.Entry) };
    }

    /// <summary>Ends all spans as failed.</summary>
    public void NotStored(string why) => EntrySpans.Stored(local.Replica.Id, _admitted, new(RejectCode.NotStored, why));
}
