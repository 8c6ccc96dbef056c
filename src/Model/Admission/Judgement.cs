namespace Hhs.Model.Types;

/// <summary>The result of trying to add an entry to a replica's log. <see cref="Waiting"/> does not mean that the sender did anything wrong.</summary>
public abstract record Judgement
{
    private Judgement() { }   // The constructor is private, so that the nested records are the only cases.

    /// <summary>The entry is valid, and was appended to the log with the given number and tags.</summary>
    public sealed record Admitted(int Number, IReadOnlyList<Tag> Tags) : Judgement;

    /// <summary>The entry is already in the log.</summary>
    public sealed record Known : Judgement;

    /// <summary>The entry is permanently invalid. Entries that have it as an ancestor can never be added to the log either.</summary>
    public sealed record Refused(Reject Why) : Judgement;

    /// <summary>The entry cannot be validated until all listed dependencies have arrived. They are entries of the same object or of other objects.</summary>
    public sealed record Waiting(IReadOnlyCollection<Dependency> On) : Judgement;
}
