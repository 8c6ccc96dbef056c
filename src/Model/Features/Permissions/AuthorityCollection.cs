using Hhs.Model.States;

namespace Hhs.Model.Types.Authority;

/// <summary>State of an object's authority: the version of the capability object that counts.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class AuthorityCollection
{
    public static StateCollection Of(ObjectAuthority authority, DagVersion at)
    {
        return new(StateNames.Authority, IsKeyed: true, () => Read() is { } item ? [item] : [])
        {
            TouchedSince = before => authority.Advances(before).SequenceEqual(authority.Advances(at)) ? [] : [default],
            Find = key => key.IsEmpty ? Read() : null,
        };

        // There is none where the create payload names no possible capability object: then nobody can ever write.
        StateItem? Read() => authority.NamedAt(at) is { Count: > 0 } named
            ? new StateItem(default, CanonicalJson.Write(new Literal.Array([.. named.Select(entry => (Literal)entry.ToString())]))) : null;
    }
}
