using System.Diagnostics;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The phases of a device's copy of a collection, and the state that it publishes.</summary>
public sealed class CopyPhaseTests
{
    [Theory]
    [InlineData("Requested", "Adopt: Active")]
    [InlineData("Active", "Adopt: Active, BeginMove: Moving, Erase: Erased, Remove: Removed")]
    [InlineData("Moving", "BeginMove: Moving, CancelMove: Active, FinishMove: Active")]
    [InlineData("Erased", "Adopt: Active, BeginMove: Refilling, Remove: Removed")]
    [InlineData("Refilling", "BeginMove: Refilling, CancelMove: Erased, FinishMove: Active")]
    [InlineData("Removed", "")]
    public void Each_lifecycle_phase_of_a_devices_copy_of_a_server_collection_allows_only_its_own_transitions(string name, string transitions)
    {
        var phase = Enum.Parse<CopyPhase>(name);
        var allowed = Enum.GetValues<CopyEvent>().Where(change => Record.Exception(() => phase.After(change)) is not UnreachableException);
        Assert.Equal(transitions, string.Join(", ", allowed.Select(change => $"{change}: {phase.After(change)}")));
    }

    [Theory]
    [InlineData(false, false, "Active"), InlineData(false, true, "Moving"), InlineData(true, false, "Erased"), InlineData(true, true, "Refilling")]
    public void A_devices_stored_copy_of_a_server_collection_resumes_in_the_lifecycle_phase_in_which_it_was_stored(bool isGone, bool hasIncoming, string phase)
    {
        var stored = new StoredCollection(default, "map", Access.Write, KeyCount: 1, DismissedUpTo: 0, Position.Empty)
        {
            IsGone = isGone, IncomingId = hasIncoming ? default(ContentHash) : null,
        };
        Assert.Equal(phase, $"{CopyPhases.Of(stored)}");
    }

    [Theory]
    [InlineData(0, 1), InlineData(3, 3)]
    public void The_sync_state_shows_at_least_one_unsaved_write_after_writes_are_reapplied_for_the_server(int counted, int reported)
    {
        var published = new PublishedState();
        published.TryFinishRefresh(published.BeginRefresh(), new(Access.Write, counted), isCurrent: true);
        published.OnReplayed();
        Assert.Equal(counted, published.Latest!.CountedUnsaved);
        Assert.Equal(reported, published.Latest.ToSyncState().Unsaved);
    }

    [Fact]
    public void A_sync_state_computed_for_an_earlier_connection_is_not_published_to_the_app()
    {
        var published = new PublishedState();
        int refresh = published.BeginRefresh();
        published.Outdate();
        Assert.False(published.TryFinishRefresh(refresh, new(Access.Write, CountedUnsaved: 0), isCurrent: true));
        Assert.Null(published.Latest);
    }
}
