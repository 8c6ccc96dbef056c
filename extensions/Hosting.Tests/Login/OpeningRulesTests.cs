using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The pure rules for a device's request to open a collection, as tables. A copy is given by its generation, and null is no copy.</summary>
public sealed class OpeningRulesTests
{
    [Theory]
    // copy, state
    [InlineData(null, Forgotten, false)]
    [InlineData(0, Forgotten, false)]
    [InlineData(0, Deleted, false)]
    [InlineData(5, Original, true)]
    [InlineData(5, Deleted, true)]
    public void A_copy_is_ahead_if_its_generation_is_newer_than_the_servers(int? copy, string state, bool isAhead) =>
        Assert.Equal(isAhead, StateOf(state).FateOf(copy) == CopyFate.Ahead);

    [Theory]
    // allowed, wipes, copy, state
    [InlineData(Access.None, true, null, Deleted, nameof(EraseReason.None))]
    [InlineData(Access.None, true, 0, Original, nameof(EraseReason.AccessLost))]
    [InlineData(Access.None, true, 0, Deleted, nameof(EraseReason.AccessLost))]
    [InlineData(Access.None, false, 0, Original, nameof(EraseReason.None))]
    [InlineData(Access.None, false, 0, Deleted, nameof(EraseReason.Deleted))]
    [InlineData(Access.Read, true, 0, Original, nameof(EraseReason.None))]
    [InlineData(Access.Write, false, 0, Forgotten, nameof(EraseReason.None))]
    [InlineData(Access.Write, false, 0, Reused, nameof(EraseReason.Deleted))]
    [InlineData(Access.Write, false, 5, Reused, nameof(EraseReason.None))]
    public void A_device_must_erase_a_collection_that_the_server_deleted_or_that_it_lost_access_to_with_WipeOnLostAccess(
        Access allowed, bool wipes, int? copy, string state, string reason) =>
        Assert.Equal(reason, $"{OpeningRules.FindEraseReason(allowed, wipes, copy, StateOf(state))}");

    [Theory]
    [InlineData(Access.Read, Original, Original, false)]
    [InlineData(Access.Read, Original, Forgetting, true)]
    [InlineData(Access.Read, Original, Forgotten, true)]
    [InlineData(Access.Read, Original, Deleted, true)]
    [InlineData(Access.Read, Deleted, Reused, true)]
    [InlineData(Access.None, Original, Forgetting, false)]
    [InlineData(Access.None, Original, Forgotten, false)]
    [InlineData(Access.None, Original, Deleted, true)]
    public void A_user_without_access_is_told_when_a_collection_is_deleted_but_not_when_its_history_is_forgotten(
        Access allowed, string answered, string current, bool isOutdated) =>
        Assert.Equal(isOutdated, OpeningRules.IsOutdated(allowed, copyGeneration: 0, StateOf(answered), StateOf(current)));

    private static NameGeneration StateOf(string state) => state switch
    {
        Forgetting => new() { Pending = new("boards/a", CopyTo: 5, []) },
        Forgotten => new() { Number = 5 },
        Deleted => new() { Number = 5, Origin = 5, IsDeleted = true },
        Reused => new() { Number = 5, Origin = 5 },
        _ => new(),
    };

    private const string Original = "original", Forgetting = "forgetting", Forgotten = "forgotten", Deleted = "deleted", Reused = "reused";
}
