using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Works out the changes that an entry would make to one kind of object, such as a map or a space.</summary>
/// <remarks>All members run on the object's thread. They read the heads of the log in memory, which may be ahead of the store.</remarks>
internal interface IWritePreview
{
    /// <summary>Previews a valid entry that is not in the log yet. All its predecessors are in the log.</summary>
    ProposedWrite Of(ReplicatedObject target, Entry entry);

    /// <summary>Previews an entry together with the later parts of its transaction. Only a map has such parts.</summary>
    ProposedWrite Of(ReplicatedObject target, IReadOnlyList<Entry> parts) => Of(target, parts[0]);

    /// <summary>Previews an entry that only adds one item with a new key. Returns null for any other entry, also for a malformed one.</summary>
    /// <param name="target">The object.</param>
    /// <param name="entry">The entry, which is not validated.</param>
    /// <param name="basedOn">Those of the entry's ancestors that are in the log. The preview holds only if the others have not written the key.</param>
    ProposedWrite? OfAddition(ReplicatedObject target, Entry entry, DagVersion basedOn) => null;

    /// <summary>Previews an entry as if its ancestors outside the log had not been written. Returns null if that is not possible.</summary>
    /// <param name="target">The object.</param>
    /// <param name="entry">The entry, which is not validated. A malformed one can cause an exception.</param>
    /// <param name="basedOn">Those of the entry's ancestors that are in the log.</param>
    ProposedWrite? OfLater(ReplicatedObject target, Entry entry, DagVersion basedOn) => null;

    /// <summary>Starts the previews of a backlog that begins with a refused entry. All predecessors of that entry are in the log.</summary>
    IWriteForecast Forecast(ReplicatedObject target, Entry refused);

    /// <summary>Called directly before and after an approved entry is appended. Entries that it appends go into the same commit.</summary>
    void AroundAdmission(LocalObject local, SecretKey identity)
    {
    }

    /// <summary>Called after a run of entries that a restored server has taken back unchecked.</summary>
    void AfterHistory(LocalObject local, SecretKey identity)
    {
    }
}

/// <summary>The effect that an entry would have. If both lists are empty, the entry is admitted without asking the app.</summary>
/// <param name="Changes">The changes that the app must approve.</param>
/// <param name="Refusals">The parts of the entry that cannot be shown to the app.</param>
internal sealed record ProposedWrite(IReadOnlyList<IProposedChange> Changes, IReadOnlyList<ItemRefusal> Refusals)
{
    public bool NeedsCheck => Refusals.Count == 0 && Changes.Count > 0;

    public bool IsEmpty => Refusals.Count == 0 && Changes.Count == 0;

    public bool IsSameAs(ProposedWrite other) => Changes.SequenceEqual(other.Changes) && Refusals.SequenceEqual(other.Refusals);
}
