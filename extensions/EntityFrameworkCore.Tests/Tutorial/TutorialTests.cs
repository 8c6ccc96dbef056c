using Hhs.Hosting.Tests.Stress;
using Microsoft.AspNetCore.Builder;

namespace Hhs.EntityFrameworkCore.Tests.Tutorial;

/// <summary>The steps of docs/start/efcore-tutorial.md. Each offline run of the client waits for its timeout.</summary>
[Trait("Category", "Long")]
public sealed class TutorialTests : IDisposable
{
    private readonly TestDatabase _database = new(Provider.Sqlite);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-tutorial-");
    private readonly PortForwarder _front = new();

    [Fact(Timeout = Hang.Test)]
    public async Task The_tutorial_client_saves_an_offline_note_and_a_new_visit_with_its_tasks_and_reports_the_note_on_a_reassigned_visit()
    {
        await using var db = _database.Open<CareDb>();
        await db.Database.EnsureCreatedAsync();
        db.Add(new Client { Id = 1, Name = "Client 1" });
        db.AddRange(new Visit { Id = 1, ClientId = 1, CarerId = 1 }, new Visit { Id = 2, ClientId = 1, CarerId = 1 });
        await db.SaveChangesAsync();
        await using (var app = await StartServerAsync())
        {
            await PrintsAsync("Visit:1: Client 1, Planned, no notes", "Visit:2: Client 1, Planned, no notes");
            _front.ForwardTo(0);
            await app.StopAsync();
        }

        Assert.Contains("Not synced. Your work stays on this device.", await RunDeviceAsync("note", "Visit:1", "slept well"));
        Assert.Contains("Visit:2: Client 1, Planned, ate little", await RunDeviceAsync("note", "Visit:2", "ate little"));
        await db.Database.ExecuteSqlAsync($"""update "Visits" set "CarerId" = 2 where "Id" = 2""");

        await using var restarted = await StartServerAsync();
        await PrintsAsync("Visit:1: Client 1, Planned, slept well", "NOT SAVED Visit:2: This Visit was deleted, or is no longer yours.");
        await RunDeviceAsync("add", "Client:1", "Shop", "Tea", "Cook", "Iron", "Dust");
        await PrintsAsync("Visit:1", "Visit:n", "NOT SAVED");
        Assert.Equal(["1 slept well", "2 ", "1 "], await db.Visits.OrderBy(v => v.Id).Select(v => $"{v.CarerId} {v.Notes}").ToListAsync());
        Assert.Equal(["Shop", "Tea", "Cook", "Iron", "Dust"], await db.Tasks.Where(t => t.VisitId == 3).OrderBy(t => t.Id).Select(t => t.Text).ToListAsync());
        await restarted.StopAsync();
    }

    public void Dispose()
    {
        _front.Dispose();
        _database.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<WebApplication> StartServerAsync()
    {
        var app = await TutorialServer.StartAsync("urls=http://127.0.0.1:0", $"ConnectionStrings:Care={_database.ConnectionString}", "DemoPassword=change-me",
            $"Hhs:data-directory={Path.Combine(_folder.FullName, "server")}", "Logging:LogLevel:Default=Error");
        _front.ForwardTo(new Uri(app.Urls.Single()).Port);
        return app;
    }

    private Task<List<string>> RunDeviceAsync(params string[] command) =>
        TutorialDevice.RunAsync([$"http://127.0.0.1:{_front.Port}", "1", "change-me", Path.Combine(_folder.FullName, "device"), .. command]);

    // On a slow machine, the client's own timeout can end a run before it has synced.
    private async Task PrintsAsync(params string[] starts) => await Eventually.Holds(
        async () => await RunDeviceAsync() is ["Synced.", .. var lines] && lines.Count == starts.Length
            && starts.All(start => lines.Exists(line => line.StartsWith(start, StringComparison.Ordinal))),
        $"the client prints {string.Join(" and ", starts)}");
}
