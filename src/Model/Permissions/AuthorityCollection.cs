using Hhs.Model.Types.Authority;

namespace Hhs.Model;

/// <summary>Builds the part of an object's snapshot that records which version of its permissions object is in effect.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class AuthorityCollection
{
    public static StateCollection Of(ObjectAuthority authority, DagVersion at)
    {
        return new(StateNames.Authority, IsKeyed: true, () => Read() is { } item ? [item] : [])
        {
            ChangedKeysSince = before => authority.Advances(before).SequenceEqual(authority.Advances(at)) ? [] : [default],
            Find = key => key.IsEmpty ? Read() : null,
        };

        // Returns the collection's only item: the hashes of the permissions version in effect.
        // Returns null if the create payload names no valid id of a permissions object, in which case nobody can ever write.
        StateItem? Read() => authority.NamedAt(at) is { Count: > 0 } named
            ? new StateItem(default, CanonicalJson.Write(new Literal.Array([.. named.Select(entry => (Literal)entry.ToString())]))) : null;
    }
}
