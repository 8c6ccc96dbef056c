namespace Hhs.Loop;

/// <summary>A downloaded collection of a kept family, with its whole name.</summary>
internal sealed record KeptName(string Name, ContentHash Id, string Kind);

/// <summary>The collections of a kept family at one moment.</summary>
/// <param name="Ready">The downloaded collections, ordered by name. One that has left the server's list stays until it is closed.</param>
/// <param name="Loading">The number of listed collections that have not arrived yet.</param>
internal sealed record KeptNames(IReadOnlyList<KeptName> Ready, int Loading)
{
    public bool Equals(KeptNames? other) => other is not null && Loading == other.Loading && Ready.SequenceEqual(other.Ready);

    public override int GetHashCode() => HashCode.Combine(Ready.Count, Loading);
}
