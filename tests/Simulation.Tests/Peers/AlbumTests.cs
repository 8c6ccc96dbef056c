namespace Hhs.Simulation.Tests.Peers;

/// <summary>Attachments in the hostile world. <see cref="AlbumCheck"/> says what has to hold.</summary>
public class AlbumTests
{
    [Theory, Trait("Category", "Long")]
    [InlineData("photo photo-conflict photo-crash tight-disk photo-removed locked-out forty-days")]
    [InlineData("piece-forger promiser glutton photo photo photo-read")]
    public void Referenced_attachments_reach_all_peers_and_unreferenced_ones_are_deleted(string deeds)
    {
        var steps = deeds.Split(' ').Select((deed, i) => new Step(2 * i, deed, i));
        var plan = new Plan(Plan.FirstWithAlbum, 2, "hhs-actors/log_v1", "hhs-actors/log_v1", [.. steps]);
        var found = HostileRun.Of(plan, out string history);
        Assert.True(found is null, $"{found}\n{history}");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_referenced_attachment_never_loses_its_last_copy_when_peers_sync_through_a_hub() =>
        Assert.All(Enumerable.Range(Plan.FirstWithHub + 1, 6), IsClean);

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void A_referenced_attachment_never_loses_its_last_copy_behind_a_hub_for_a_hundred_seeds() =>
        Parallel.For(Plan.FirstWithHub + 100, Plan.FirstWithHub + 200, IsClean);

    [Theory, Trait("Category", "Long")]
    [InlineData(0)]
    [InlineData(Plan.FirstWithHub - Plan.FirstWithAlbum)]
    public void A_simulation_with_attachments_is_deterministic_for_a_given_seed(int number)
    {
        var plan = Plan.Draw(Plan.FirstWithAlbum + number);
        var found = HostileRun.Of(plan, out string one);
        Assert.True(found is null, $"seed {plan.Seed}: {found}");
        HostileRun.Of(plan, out string other);
        Assert.Equal(one, other);
    }

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void A_simulation_with_attachments_is_deterministic_for_twenty_more_seeds() =>
        Parallel.For(100, 120, A_simulation_with_attachments_is_deterministic_for_a_given_seed);

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Listing_attachments_works_on_a_full_disk()
    {
        var world = new PeerWorld(1) { Attachments = new() };
        var peer = world.AddHonest("p0");
        peer.Disk.Room = 0;
        var files = peer.Tab.Attachments.ListAsync(null);
        world.Pump();
        world.Pass(10);
        Assert.Empty(await files);
    }

    private static void IsClean(int seed)
    {
        var found = HostileRun.Of(Plan.Draw(seed), out string history);
        Assert.True(found is null, $"seed {seed}: {found}\n{history}");
    }
}
