namespace Hhs.Model.Types;

/// <summary>The fates of a received entry. <see cref="Waiting"/> is not a fault of the sender.</summary>
public abstract record Judgement
{
    private Judgement() { }   // closed: nobody outside adds a fate

    /// <summary>Appended to the log as entry number <paramref name="Number"/>, with index keys.</summary>
    public sealed record Admitted(int Number, IReadOnlyList<Tag> Tags) : Judgement;

    /// <summary>In the log already.</summary>
    public sealed record Known : Judgement;

    /// <summary>Never to be admitted, and nothing that builds on it either.</summary>
    public sealed record Refused(Reject Why) : Judgement;

    /// <summary>Not to be judged before all of these are here: entries of the own log, or growth of other objects.</summary>
    public sealed record Waiting(IReadOnlyCollection<Dependency> On) : Judgement;
}
