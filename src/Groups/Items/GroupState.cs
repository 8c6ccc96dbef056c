namespace Hhs.Groups;

/// <summary>The state on which the members of a group agree. A base holds it.</summary>
/// <param name="Items">The rules and the items.</param>
/// <param name="Numbers">The highest write number of each device.</param>
internal sealed record GroupState(GroupItems Items, DeviceNumbers Numbers);
