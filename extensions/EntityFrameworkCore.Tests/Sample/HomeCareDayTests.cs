using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using HomeCare.Device;
using static Hhs.EntityFrameworkCore.Tests.Sample.CareDay;

namespace Hhs.EntityFrameworkCore.Tests.Sample;

/// <summary>A scripted day in samples/HomeCare, against its real executable. Each step builds on the rows that the earlier ones have left.</summary>
[Trait("Category", "Long")]
public sealed class HomeCareDayTests : IAsyncDisposable
{
    private CareDay _day = null!;
    private int _backlogVisits;

    private CarePhone A => _day.A;

    private CarePhone B => _day.B;

    private CareServer Server => _day.Server;

    private CareTables Tables => _day.Tables;

    [Fact(Timeout = Hang.Test)]
    public async Task A_short_day_of_offline_work_and_office_edits_applies_each_write_once_or_refuses_it_also_across_a_kill()
    {
        await WorkAsync(Provider.Sqlite, conflicts: 1);
        await KillBetweenTheTwoCommitsAsync();
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Release")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task The_whole_day_with_many_kills_a_restore_of_the_tables_and_a_lost_store_loses_no_write_without_a_report(Provider provider)
    {
        await WorkAsync(provider, conflicts: Edition.Of(6, small: 3));
        await UseTheConsoleClientAsync();
        await KillBetweenTheTwoCommitsAsync();
        string?[] points =
            ["before-commit/7", "leased/1", "published/2", null, "before-commit/1", "after-commit/1", "after-commit/2", "after-commit/13", null, null];
        foreach (string? point in points.Take(Edition.Of(points.Length, small: 4))) await KillInABacklogAsync(point);
        await RestoreTheTablesAsync();
        await LoseTheStoreAsync();
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task Without_a_demo_password_the_sample_has_no_login_and_no_rows()
    {
        _day = new(Provider.Sqlite);
        using var server = await CareServer.StartAsync(_day.Folder, Tables.Setting);

        Assert.Equal(HttpStatusCode.NotFound, (await server.Http.GetAsync("/demo")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await server.Http.PostAsJsonAsync("/login", new { User = "office" })).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await server.Http.GetAsync("/visits")).StatusCode);
        Assert.Equal(0, Tables.Count("Carers"));
    }

    public ValueTask DisposeAsync() => _day?.DisposeAsync() ?? default;

    private async Task WorkAsync(Provider provider, int conflicts)
    {
        _day = new(provider);
        await _day.BeginAsync();
        await GetOnlyOwnRowsAsync();
        await FollowTheOfficeAsync();
        string extra = await WorkOfflineAsync();
        await KeepANoteOnAReassignedVisitAsync();
        await KeepNewRowsLinkedAsync(extra);
        await RefuseBadWritesAsync();
        for (int round = 0; round < conflicts; round++) await EditOneNoteTwiceAsync(round);   // The winner of a conflict in the map is arbitrary.
        await UseTwoDevicesAsync(extra);
        await WriteAcrossAnErasureAsync();
    }

    private async Task GetOnlyOwnRowsAsync()
    {
        await ExpectAsync(
            "Client:1 Client:2 Client:4 Visit:1 Visit:2 Visit:4 Visit:5 VisitTask:1 VisitTask:2 VisitTask:3 VisitTask:4 VisitTask:5",
            async () => string.Join(' ', await A.KeysAsync()));
        await ExpectAsync("Client:3 Visit:3", async () => string.Join(' ', await B.KeysAsync()));

        Assert.Equal(HttpStatusCode.Unauthorized, (await Server.Http.PostAsJsonAsync("/login", new { User = "1", Password = "wrong" })).StatusCode);
        await Server.LogInAsync("1");
        foreach (string path in (string[])["/visits", "/restore"]) Assert.Equal(HttpStatusCode.Forbidden, (await Server.Http.GetAsync(path)).StatusCode);
        await Server.LogInAsync("office");
    }

    private async Task FollowTheOfficeAsync()
    {
        await _day.PatchAsync(1, new { Start = _day.Date.AddHours(7) });
        await ExpectAsync("7", async () => $"{(await A.App.Visits.GetAsync("Visit:1"))!.Start.Hour}");

        await Server.SendAsync(HttpMethod.Post, "/import");
        await ExpectAsync("1 SAMPLE ST", async () => (await A.App.Clients.GetAsync("Client:1"))!.Address);
        await ExpectAsync("Medication", async () => (await A.App.Tasks.GetAsync("VisitTask:1"))!.Text);
    }

    // Returns the key of the visit that she adds.
    private async Task<string> WorkOfflineAsync()
    {
        await A.GoOfflineAsync();
        await A.App.NoteAsync("Visit:1", "slept well");
        await A.App.TickAsync("VisitTask:1");
        await A.App.TickAsync("VisitTask:2");
        await A.App.CompleteAsync("Visit:1");
        await A.App.NoteAsync("Visit:2", "ate little");
        string extra = await A.App.AddVisitAsync("Client:1", _day.Date.AddHours(12), "Shop", "Tea");
        await A.App.NoteAsync(extra, "unplanned");
        await _day.PatchAsync(1, new { Start = _day.Date.AddHours(6) });
        await _day.PatchAsync(2, new { CarerId = 2 });
        await _day.CompareAsync();
        Tables.Sql("delete from Audit");
        await A.SyncAsync(Server);

        Assert.Equal($"{_day.Date:yyyy-MM-dd} 06:00:00,slept well,1", Tables.Sql("select Start, Notes, Status from Visits where Id = 1"));
        await ExpectAsync("6 slept well Completed", async () =>
            await A.App.Visits.GetAsync("Visit:1") is { } v ? $"{v.Start.Hour} {v.Notes} {v.Status}" : null);

        // Further comparisons have no echo, neither in the tables nor in the map.
        string version = await VersionAfterAsync(comparisons: 1);
        Assert.Equal(version, await VersionAfterAsync(comparisons: 5));
        Assert.Equal(5, Tables.Count("Audit"));
        return extra;

        async Task<string> VersionAfterAsync(int comparisons)
        {
            await _day.CompareAsync(comparisons);
            await A.SyncAsync();
            return $"{Tables.Sql("select Version from HhsScope where Scope = '1'")} {(await A.App.Visits.ChangesSinceAsync(null).FirstAsync()).Version}";
        }
    }

    private async Task KeepANoteOnAReassignedVisitAsync()
    {
        await ExpectGoneAsync("Visit:2", "Client:2", "VisitTask:3");
        await ExpectAsync("Client:2 Client:3 Visit:2 Visit:3 VisitTask:3", async () => string.Join(' ', await B.KeysAsync()));

        await A.GoOfflineAsync();
        var rejected = Assert.Single(await A.App.Rows.RejectedAsync(CareJson.Default.Visit));
        Assert.Equal(("ate little", "This Visit was deleted, or is no longer yours."), (rejected.Item?.Notes, rejected.Reason));
        Assert.Contains("ate little", Tables.Sql("select Values from HhsWrite where Reason is not null"), StringComparison.Ordinal);
        await A.App.Rows.DismissRejectedAsync();
    }

    private async Task KeepNewRowsLinkedAsync(string extra)
    {
        Assert.Equal(
            "6,1,unplanned,6,Shop;6,1,unplanned,7,Tea",
            Tables.Sql("select v.Id, v.CarerId, v.Notes, t.Id, t.Text from Visits v join Tasks t on t.VisitId = v.Id where v.Id > 5 order by t.Id"));
        await A.SyncAsync(Server);
        await ExpectAsync("6: 6 7", () => IdsAsync(A));
        await _day.PatchAsync(6, new { CarerId = 2 });
        await ExpectAsync("6: 6 7", () => IdsAsync(B));
        await ExpectGoneAsync(extra);
        await _day.PatchAsync(6, new { CarerId = 1 });
        await ExpectAsync("6: 6 7", () => IdsAsync(A));

        async Task<string?> IdsAsync(CarePhone phone)
        {
            var tasks = await phone.App.Tasks.WhereAsync(task => task.VisitId, extra);
            return $"{(await phone.App.Visits.GetAsync(extra))?.Id}: {string.Join(' ', tasks.Values.Select(task => task.Id).Order())}";
        }
    }

    private async Task RefuseBadWritesAsync()
    {
        await A.GoOfflineAsync();
        await A.App.AddVisitAsync("Client:1", _day.Date.AddHours(17), "Twice");   // the time of visit 4
        await A.App.AddVisitAsync("Client:4", _day.Date.AddHours(20));            // will be deleted
        await A.App.AddVisitAsync("Client:3", _day.Date.AddHours(20));            // carer B's
        await A.App.CompleteAsync("Visit:4");
        await A.App.NoteAsync("Visit:1", "too late");
        await A.App.Visits.UpdateAsync("Visit:4", visit => visit with { Start = _day.Date });
        await A.App.NoteAsync("Visit:4", "good write after bad ones");
        await A.App.TickAsync("VisitTask:5");
        await Server.SendAsync(HttpMethod.Delete, "/visits/5");
        Tables.Sql("delete from Clients where Id = 4");
        await _day.CompareAsync();
        await A.SyncAsync(Server);

        string[] reasons =
        [
            "Another row already has this value.",
            "Another row already has this value.",   // the task in the same transaction
            "Its Client was deleted, or is no longer yours.",
            "Its Client was deleted, or is no longer yours.",
            "Tick all tasks first.",
            "This visit is completed.",
            "You cannot change Start.",
            "This VisitTask was deleted, or is no longer yours.",
        ];
        Assert.Equal(reasons, await A.TakeReasonsAsync());
        Assert.Equal("5,0,good write after bad ones", Tables.Sql("select (select count(*) from Visits), Status, Notes from Visits where Id = 4"));
        await ExpectGoneAsync("Visit:5", "Client:4", "VisitTask:5");
    }

    private async Task EditOneNoteTwiceAsync(int round)
    {
        await A.GoOfflineAsync();
        await A.App.NoteAsync("Visit:4", $"carer {round}");
        await _day.PatchAsync(4, new { Notes = $"office {round}" });
        await _day.CompareAsync();
        await A.SyncAsync(Server);

        Assert.Equal(["Notes was changed meanwhile."], await A.TakeReasonsAsync());
        await ExpectNoteAsync(A, 4, $"office {round}");
    }

    private async Task UseTwoDevicesAsync(string extra)
    {
        await using var tablet = _day.NewPhone("tablet", "1");
        await A.GoOfflineAsync();
        await A.App.NoteAsync(extra, null);
        await tablet.SyncAsync(Server);
        foreach (string task in (await tablet.App.Tasks.WhereAsync(task => task.VisitId, extra)).Keys) await tablet.App.TickAsync(task);
        await tablet.App.NoteAsync("Visit:4", "from the tablet");
        await tablet.SyncAsync();
        await A.App.TickAsync("VisitTask:4");
        await A.App.CompleteAsync("Visit:4");
        await A.App.Visits.UpdateAsync("Visit:4", visit => visit with { Status = Status.Planned });
        await A.SyncAsync(Server);

        Assert.Equal(["This visit is completed."], await A.TakeReasonsAsync());
        Assert.Equal("from the tablet,1;,0", Tables.Sql("select Notes, Status from Visits where Id in (4, 6) order by Id"));
        Assert.Equal(2, Tables.Count("Tasks where VisitId = 6 and Done"));
        await ExpectAsync("Completed", async () => $"{(await tablet.App.Visits.GetAsync("Visit:4"))!.Status}");

        Tables.Sql("update Visits set Status = 0 where Id = 4");
        await ExpectAsync("Planned", async () => $"{(await A.App.Visits.GetAsync("Visit:4"))!.Status}");
    }

    private async Task WriteAcrossAnErasureAsync()
    {
        await A.GoOfflineAsync();
        await A.App.NoteAsync("Visit:4", "across an erasure");
        await Server.ProbeAsync("forget/1");
        await A.SyncAsync(Server);

        await ExpectNoteAsync(A, 4, "across an erasure");
        Assert.Empty(await A.TakeReasonsAsync());
    }

    private async Task UseTheConsoleClientAsync()
    {
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "Hhs.Samples.HomeCare.Device"), ["2", "note", "Visit:2", "typed"])
        {
            WorkingDirectory = _day.Folder, RedirectStandardOutput = true,
            Environment = { ["CARE_SERVER"] = $"{Server.Http.BaseAddress}", ["CARE_PASSWORD"] = CareServer.Password },
        };
        using var client = Process.Start(start)!;
        string output = await client.StandardOutput.ReadToEndAsync();

        Assert.Contains($"Visit:2  {_day.Date:yyyy-MM-dd} 09:00  Client 2  Planned  typed\n  [ ] VisitTask:3  Lunch", output, StringComparison.Ordinal);
        await ExpectNoteAsync(B, 2, "typed");
    }

    // The hardest case: the tables have the write, the map has not, and the office undoes the write before the device sends it again.
    private async Task KillBetweenTheTwoCommitsAsync()
    {
        await A.GoOfflineAsync();
        await A.App.NoteAsync("Visit:4", "once only");
        await Server.ProbeAsync("crash/after-commit/1");
        await A.ConnectAsync(Server);
        await Server.KilledAsync();
        await A.GoOfflineAsync();
        Assert.Equal("once only", Tables.Sql("select Notes from Visits where Id = 4"));
        Assert.Equal(1, (await A.App.Rows.SyncStatesAsync().FirstAsync()).Unsaved);

        Tables.Sql("update Visits set Notes = 'across an erasure' where Id = 4");
        await _day.StartServerAsync();
        await A.SyncAsync(Server);
        await ExpectNoteAsync(A, 4, "across an erasure");
        Assert.Empty(await A.TakeReasonsAsync());
    }

    // Without a point, the kill comes after a random number of the backlog's 25 writes.
    private async Task KillInABacklogAsync(string? point)
    {
        await A.GoOfflineAsync();
        await _day.CompareAsync();
        Tables.Sql("delete from Audit");
        for (int i = 0; i < 5; i++)
        {
            string visit = await A.App.AddVisitAsync("Client:1", _day.Date.AddDays(1).AddMinutes(_backlogVisits++), "a", "b");
            await A.App.NoteAsync(visit, "first");
            await A.App.NoteAsync(visit, "second");
        }
        int receipts = Tables.Count("HhsWrite"), target = receipts + Random.Shared.Next(1, 25);
        if (point is not null) await Server.ProbeAsync($"crash/{point}");
        await A.ConnectAsync(Server);
        if (point is null)
        {
            await Eventually.Holds(() => Tables.Count("HhsWrite") >= target, "the backlog is under way");
            Server.Kill();
        }
        await Server.KilledAsync();
        TestContext.Current.TestOutputHelper?.WriteLine($"Killed at {point ?? "random"}, with {Tables.Count("HhsWrite") - receipts} of 25 writes applied.");
        await _day.StartServerAsync();
        await A.SyncAsync(Server);

        Assert.Empty(await A.TakeReasonsAsync());
        string added = $"Visits where Start >= '{_day.Date.AddDays(1):yyyy-MM-dd}'";
        Assert.Equal((_backlogVisits, _backlogVisits), (Tables.Count(added), Tables.Count($"{added} and Notes = 'second'")));
        Assert.Equal((2 * _backlogVisits, 10), (Tables.Count("Tasks where Text in ('a', 'b')"), Tables.Count("Audit")));
        await ExpectAsync($"{_backlogVisits} {2 * _backlogVisits}", async () =>
        {
            var (visits, tasks) = (await A.App.Visits.ToDictionaryAsync(), await A.App.Tasks.ToDictionaryAsync());
            return $"{visits.Values.Count(v => v is { Notes: "second", Id: not null })} {tasks.Values.Count(t => t is { Text: "a" or "b", Id: not null })}";
        });
    }

    private async Task RestoreTheTablesAsync()
    {
        Assert.False((await ReportAsync()).IsPaused);
        _day.KillServer();
        Tables.BackUp();
        await _day.StartServerAsync();
        await B.SyncAsync(Server);
        await B.App.NoteAsync("Visit:3", "after the backup");
        await B.SyncAsync();
        await ExpectNoteAsync(B, 3, "after the backup");

        _day.KillServer();
        Tables.Restore();
        await _day.StartServerAsync();
        await B.SyncAsync(Server);
        await Eventually.Holds(async () => await ReportAsync() is { IsPaused: true, IsComplete: true }, "the sync pauses");
        var lost = Assert.Single((await ReportAsync()).LostWrites);
        Assert.Equal(("2", "Visit:3", "after the backup"), (lost.UserId, lost.Key, lost.Values["notes"].GetString()));
        Assert.Equal("after the backup", (await B.App.Visits.GetAsync("Visit:3"))!.Notes);

        await Server.SendAsync(HttpMethod.Post, "/restore/resume");
        await ExpectNoteAsync(B, 3, "");
        await A.SyncAsync(Server);
    }

    // Carer A's history was forgotten, and carer B's was not.
    private async Task LoseTheStoreAsync()
    {
        _day.KillServer();
        await A.App.NoteAsync("Visit:4", "store lost");
        await B.App.NoteAsync("Visit:3", "store lost");
        foreach (string file in Directory.GetFiles(Path.Combine(_day.Folder, "care.hhs-data"), "*.db*")) File.Delete(file);
        Tables.Sql("delete from Audit");
        // Without this declaration, the forgetting that carer A brings back would wait for the operator, and so would the writes of both carers.
        await _day.StartServerAsync("Hhs:restored=today");
        await A.ConnectAsync(Server);
        await B.ConnectAsync(Server);

        await ExpectNoteAsync(B, 3, "store lost");
        await ExpectNoteAsync(A, 4, "store lost");
        await Task.WhenAll(A.SyncAsync(), B.SyncAsync());
        Assert.Empty((string[])[.. await A.TakeReasonsAsync(), .. await B.TakeReasonsAsync()]);
        Assert.Equal(2, Tables.Count("Audit"));
        Assert.False((await ReportAsync()).IsPaused);
    }

    private async Task<RestoreReport> ReportAsync() => (await Server.Http.GetFromJsonAsync<RestoreReport>("/restore"))!;

    private Task ExpectGoneAsync(params string[] keys) => ExpectAsync("", async () => string.Join(' ', (await A.KeysAsync()).Intersect(keys)));

    // Both the table and the device have the note.
    private Task ExpectNoteAsync(CarePhone phone, int visit, string note) => ExpectAsync($"{note}|{note}", async () =>
        $"{Tables.Sql($"select Notes from Visits where Id = {visit}")}|{(await phone.App.Visits.GetAsync($"Visit:{visit}"))?.Notes}");
}
