using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Peer;

namespace Hhs.EntityFrameworkCore.Tests.Tutorial;

/// <summary>The console client of docs/start/efcore-tutorial.md.</summary>
internal static partial class TutorialDevice
{
    /// <summary>Runs the program once, and returns the lines that it has printed.</summary>
    public static async Task<List<string>> RunAsync(params string[] args)
    {
        Console.Lines.Clear();
        var (server, user, password, folder) = (new Uri(args[0]), args[1], args[2], args[3]);
        await using var peer = new HhsPeer { Folder = folder, Server = new(server, "/sync"), Token = LogInAsync };
        var rows = peer.Rows($"carers/{user}");
        var clients = rows.Table(DeviceJson.Default.Client);
        var visits = rows.Table(DeviceJson.Default.Visit);
        var tasks = rows.Table(DeviceJson.Default.VisitTask);

        // A new device has no rows to work on yet.
        if (await visits.CountAsync() == 0) await peer.SyncAsync(TimeSpan.FromSeconds(30));

        // These writes go to the device's own copy, so they need no network.
        if (args[4..] is ["note", var visitKey, var text]) await visits.UpdateAsync(visitKey, visit => visit with { Notes = text });
        if (args[4..] is ["add", var clientKey, .. var taskTexts]) await rows.TransactAsync(tx =>
        {
            string newKey = tx.Add(visits, new(clientKey, DateTime.UtcNow));
            foreach (string taskText in taskTexts) tx.Add(tasks, new(newKey, taskText));
        });

        Console.WriteLine(await peer.SyncAsync(TimeSpan.FromSeconds(5)) ? "Synced." : "Not synced. Your work stays on this device.");
        foreach (var (key, visit) in await visits.ToDictionaryAsync())
            Console.WriteLine($"{key}: {(await clients.GetAsync(visit.ClientId))?.Name}, {visit.Status}, {visit.Notes ?? "no notes"}");
        foreach (var write in await rows.RejectedAsync()) Console.WriteLine($"NOT SAVED {write.Key}: {write.Reason} {write.Item}");
        return [.. Console.Lines];

        // The peer calls this before each connection. Null means "the login is refused", and an exception means "offline".
        async Task<string?> LogInAsync(CancellationToken cancel)
        {
            using var http = new HttpClient { BaseAddress = server };
            using var response = await http.PostAsJsonAsync("/login", new { user, password }, cancel);
            if (response.StatusCode == HttpStatusCode.Unauthorized) return null;
            var answer = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(cancel);
            return answer.GetProperty("accessToken").GetString();
        }
    }

    internal sealed record Client(string Name);

    internal sealed record Visit(string ClientId, DateTime Start, Status Status = Status.Planned, string? Notes = null, int? Id = null);

    internal sealed record VisitTask(string VisitId, string Text);

    internal enum Status { Planned, Completed }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
    [JsonSerializable(typeof(Client)), JsonSerializable(typeof(Visit)), JsonSerializable(typeof(VisitTask))]
    internal sealed partial class DeviceJson : JsonSerializerContext;

    // Other tests write to the real console at the same time.
    private static class Console
    {
        public static List<string> Lines { get; } = [];

        public static void WriteLine(string line) => Lines.Add(line);
    }
}
