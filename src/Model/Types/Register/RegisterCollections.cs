using Hhs.Model.Types.Register;

namespace Hhs.Model;

/// <summary>Snapshot contents of a register: its latest concurrent writes.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class RegisterCollections
{
    public static StateCollection Of(ReplicatedRegister register, DagVersion at)
    {
        return new(StateNames.Value, IsKeyed: true, () => Read() is { } item ? [item] : [])
        {
            ChangedKeysSince = before =>
                register.Scope.EntriesSince(register.Authority, before, at, ReplicatedRegister.WriteTag.Key).Count > 0 ? [default] : [],
            Find = key => key.IsEmpty ? Read() : null,
        };

        StateItem? Read() => CollectionItems.Candidates(default, register.View(at).Candidates);
    }
}
