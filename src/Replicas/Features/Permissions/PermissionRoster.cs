using Hhs.Actors.Objects;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Replicas;

/// <summary>Answers questions about the holders and the managers in the contents of a permissions object.</summary>
/// <remarks>A manager permission is one whose holders may grant and revoke some permission.</remarks>
internal sealed class PermissionRoster(CapabilityContents contents)
{
    private readonly Dictionary<string, CapabilityHolders> _byName = contents.Capabilities.ToDictionary(one => one.CapName, StringComparer.Ordinal);

    /// <summary>The names of all permissions.</summary>
    public IEnumerable<string> Names => contents.Capabilities.Select(one => one.CapName);

    /// <summary>The names of the manager permissions.</summary>
    public IReadOnlyList<string> Managers => field ??= [.. Names.SelectMany(ManagersOf).Distinct()];

    public bool Exists(string capability) => _byName.ContainsKey(capability);

    public bool IsCreator(KeyId key) => contents.Creators.Contains($"{key}");

    public bool IsEnrolled(KeyId key) => IsCreator(key) || contents.Identities.Contains($"{key}");

    public bool Holds(KeyId key, string capability) => IsCreator(key) || _byName.GetValueOrDefault(capability)?.Holders.Contains($"{key}") == true;

    /// <summary>Returns true if a key may grant and revoke a permission.</summary>
    public bool Manages(KeyId key, string capability) => IsCreator(key) || ManagersOf(capability).Any(manager => Holds(key, manager));

    /// <summary>Returns the permissions whose holders may grant and revoke the given one.</summary>
    public IEnumerable<string> ManagersOf(string capability) =>
        (_byName.GetValueOrDefault(capability)?.ManagedBy ?? []).Where(manager => manager != CapabilityType.CreatorManager && Exists(manager));

    /// <summary>Returns the managers of some permissions, their managers, and so on, in ordinal order.</summary>
    public IReadOnlyCollection<string> ManagersAbove(IEnumerable<string> capabilities)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        var pending = new Queue<string>(capabilities);
        while (pending.TryDequeue(out string? capability))
        {
            foreach (string manager in ManagersOf(capability).Where(found.Add)) pending.Enqueue(manager);
        }
        return found;
    }
}
