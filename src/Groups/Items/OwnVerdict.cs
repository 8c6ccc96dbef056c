namespace Hhs.Groups;

/// <summary>All that a device always knows about a final write of its own.</summary>
/// <param name="Action">Either <c>transact</c> or <c>rules</c>.</param>
/// <param name="Counts">False if the write was rolled back.</param>
internal readonly record struct OwnVerdict(string Action, bool Counts);
