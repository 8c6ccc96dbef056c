using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Keeps the items that each group has shown. A group has new versions in each turn, and needs the old items to resume a stream.</summary>
internal sealed class TabGroups
{
    private readonly ConcurrentDictionary<ContentHash, ShownStates> _shown = [];

    /// <summary>Makes a group's machine by reflection, so that an app which cannot get a group does not download that code.</summary>
    /// <remarks>Each call by which a group can enter the store keeps the machine by a <see cref="DynamicDependencyAttribute"/>.</remarks>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The trimmer is meant to remove the machine.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The trimmer is meant to remove the machine.")]
    public IGroupMachine NewMachine(IGroupHost host)
    {
        if (typeof(ShownStates).Assembly.GetType(MachineName)?.GetConstructors() is not [var constructor])
            throw new NotSupportedException("The store has a group, but this app was published without their code, because it never uses HhsPeer.Groups.");
        return (IGroupMachine)constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [host, _shown.GetOrAdd(host.Create.Hash, _ => new())], null);
    }

    /// <summary>Forgets the items of the groups that were deleted.</summary>
    public void OnTurnStarted(TabTurn turn)
    {
        foreach (var id in _shown.Keys.Where(id => !turn.Journal.Contains(id, id))) _shown.TryRemove(id, out _);
    }

    // The trimmer would keep the type that a constant names.
    private static readonly string MachineName = $"{typeof(ShownStates).Namespace}.{nameof(GroupMachine)}";
}
