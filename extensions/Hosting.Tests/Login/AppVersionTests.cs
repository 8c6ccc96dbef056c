using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A device and a server with different versions of an item's class, as docs/data/design.md describes them.</summary>
public sealed class AppVersionTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_old_app_version_still_adds_and_replaces_items_after_a_compatible_change_to_the_servers_item_class()
    {
        await using var server = await StartAsync<Job>();
        var saved = JobsOf<Job>(server)["a"];
        await saved.PutAsync("1", new("boiler", Priority: 1));
        await using var device = await UserDevice.LogInAsync(server, "ann");
        var jobs = await OpenAsync<OldJob>(device, count: 1);

        await jobs.PutAsync("1", new("new boiler", "123"));
        await jobs.PutAsync("2", new("pump", "456"));

        Assert.Empty((await device.SavedAsync()).Refused);
        Assert.Equal(new("new boiler", 1, "123"), await saved.GetAsync("1"));
        Assert.Equal(new("pump", 3, "456"), await saved.GetAsync("2"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_property_removed_from_the_servers_class_is_refused_even_as_null_unless_unknown_properties_are_allowed(bool allowUnknown)
    {
        await using var server = await StartAsync<JobWithoutFax>(new() { AllowUnknownProperties = allowUnknown });
        await using var device = await UserDevice.LogInAsync(server, "ann");
        var jobs = await OpenAsync<OldJob>(device, count: 0);

        await jobs.PutAsync("1", new("boiler", null));

        var state = await device.WhenAsync(state => state.Unsaved == 0 && (allowUnknown || state.Refused.Count > 0));
        Assert.All(state.Refused, write => Assert.Contains("'fax' is not a known property", write.Reason));
        Assert.Equal(allowUnknown ? 1 : 0, await JobsOf<JobWithoutFax>(server)["a"].CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task New_items_from_an_old_app_are_refused_if_the_server_requires_a_property_that_they_lack()
    {
        await using var server = await StartAsync<JobWithOwner>();
        await using var device = await UserDevice.LogInAsync(server, "ann");
        var jobs = await OpenAsync<OldJob>(device, count: 0);

        await jobs.PutAsync("1", new("boiler", null));

        var state = await device.WhenAsync(state => state.Refused.Count > 0);
        Assert.Contains("'owner' is missing", Assert.Single(state.Refused).Reason);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_server_backfill_of_a_new_property_merges_with_an_offline_edit_and_brings_back_an_item_removed_offline()
    {
        await using var server = await StartAsync<Job>();
        var saved = JobsOf<Job>(server)["a"];
        await saved.PutAsync("edited", new("URGENT boiler"));
        await saved.PutAsync("removed", new("URGENT pump"));
        await using var device = await UserDevice.LogInAsync(server, "ann");
        var jobs = await OpenAsync<OldJob>(device, count: 2);
        await device.LeaveAsync();
        await jobs.UpdateAsync("edited", job => job with { Fax = "123" });
        await jobs.RemoveAsync("removed");

        await BackfillAsync(JobsOf<Job>(server));
        await device.ComeBackAsync(server);

        Assert.Empty((await device.SavedAsync()).Refused);
        Assert.Equal(new("URGENT boiler", 1, "123"), await saved.GetAsync("edited"));
        Assert.Equal(new("URGENT pump", 1), await saved.GetAsync("removed"));
        var conflict = Assert.Single(await saved.ConflictsAsync());
        Assert.Equal(("removed", ""), (conflict.Key, conflict.Property));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_old_app_keeps_a_new_nested_property_also_when_it_changes_the_nested_value()
    {
        await using var server = await StartAsync<Visit<Address>>();
        var saved = JobsOf<Visit<Address>>(server)["a"];
        await saved.PutAsync("1", new("boiler", new("Rome", Floor: 2)));
        await using var device = await UserDevice.LogInAsync(server, "ann");
        var visits = await OpenAsync<Visit<OldAddress>>(device, count: 1);

        await visits.UpdateAsync("1", visit => visit with { Text = "pump" });
        await device.SavedAsync();
        Assert.Equal(new("pump", new("Rome", Floor: 2)), await saved.GetAsync("1"));

        await visits.UpdateAsync("1", visit => visit with { Place = new("Bonn") });
        await device.SavedAsync();
        Assert.Equal(new("pump", new("Bonn", Floor: 2)), await saved.GetAsync("1"));
    }

    private static async Task BackfillAsync(IReplicatedMaps<Job> jobs)
    {
        foreach (string team in await jobs.NamesAsync())
        {
            var urgent = await jobs[team].Where(job => job.Title.StartsWith("URGENT", StringComparison.Ordinal)).ToListAsync();
            foreach (var (key, _) in urgent) await jobs[team].UpdateAsync(key, job => job with { Priority = 1 });
        }
    }

    private static Task<TeamServer> StartAsync<T>(CheckOptions? options = null) where T : notnull =>
        new TeamServer { Collections = hhs => hhs.AddMaps<T>("boards").Check((Change<T> _) => (string?)null, options) }.StartAsync();

    private static IReplicatedMaps<T> JobsOf<T>(TeamServer server) where T : notnull => server.Services.GetRequiredService<IReplicatedMaps<T>>();

    private static async Task<IReplicatedMap<T>> OpenAsync<T>(UserDevice device, int count) where T : notnull
    {
        var jobs = await device.MapAsync<T>("boards/a");
        await Eventually.Holds(async () => await jobs.CountAsync() == count, "the jobs have arrived");
        return jobs;
    }

    internal sealed record OldJob(string Text, string? Fax);

    internal sealed record Job(
        [property: JsonPropertyName("text")] string Title,   // renamed in C#, but stored under its old name
        int Priority = 3,                                    // added, with a default
        string? Fax = null);                                 // no longer used, but old apps still send it

    internal sealed record JobWithoutFax(string Text);

    internal sealed record JobWithOwner(string Text, string? Fax, string Owner);

    internal sealed record Visit<TPlace>(string Text, TPlace Place);

    internal sealed record OldAddress(string City);

    internal sealed record Address(string City, int Floor = 0);
}
