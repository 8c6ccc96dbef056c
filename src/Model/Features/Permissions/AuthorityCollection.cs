using Hhs.Model.States;

namespace Hhs.Model.Types.Authority;

/// <summary>The part of an object's state that names the applied version of its capability object.</summary>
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

        // There is no item if the create payload has no valid id of a capability object. Nobody can ever write to such an object.
        StateItem? Read() => authority.NamedAt(at) is { Count: > 0 } named
            ? new StateItem(default, CanonicalJson.Write(new Literal.Array([.. named.Select(entry => (Literal)entry.ToString())]))) : null;
    }
}
