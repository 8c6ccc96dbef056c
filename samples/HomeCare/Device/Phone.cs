using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Peer;

namespace HomeCare.Device;

/// <summary>A carer's copy of her rows. Each action is stored on the device at once, and reaches the server's tables when it can.</summary>
public sealed class Phone : IAsyncDisposable
{
    public Phone(string folder, Uri server, string carer, string password)
    {
        Peer = new HhsPeer { Folder = folder, Server = new(server, "/sync"), Token = cancel => LogInAsync(server, carer, password, cancel) };
        Rows = Peer.Rows($"carers/{carer}");
    }

    public HhsPeer Peer { get; }

    public ReplicatedRows Rows { get; }

    public IReplicatedMap<Client> Clients => Rows.Table(CareJson.Default.Client);

    public IReplicatedMap<Visit> Visits => Rows.Table(CareJson.Default.Visit);

    public IReplicatedMap<VisitTask> Tasks => Rows.Table(CareJson.Default.VisitTask);

    public Task<VisitTask?> TickAsync(string task) => Tasks.UpdateAsync(task, t => t with { Done = true });

    public Task<Visit?> NoteAsync(string visit, string? notes) => Visits.UpdateAsync(visit, v => v with { Notes = notes });

    public Task<Visit?> CompleteAsync(string visit) => Visits.UpdateAsync(visit, v => v with { Status = Status.Completed });

    /// <summary>Adds a visit with its tasks, which the server saves or rejects together. Returns the visit's key.</summary>
    public Task<string> AddVisitAsync(string client, DateTime start, params string[] tasks) => Rows.TransactAsync(tx =>
    {
        string visit = tx.Add(Visits, new(client, start));
        foreach (string text in tasks) tx.Add(Tasks, new(visit, text));
        return visit;
    });

    public ValueTask DisposeAsync() => Peer.DisposeAsync();

    // The peer calls this before each connection. Null means "the login is refused", and an exception means "offline".
    private static async Task<string?> LogInAsync(Uri server, string user, string password, CancellationToken cancel)
    {
        using var http = new HttpClient { BaseAddress = server };
        using var response = await http.PostAsJsonAsync("/login", new { user, password }, cancel);
        if (response.StatusCode == HttpStatusCode.Unauthorized) return null;
        var answer = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(cancel);
        return answer.GetProperty("accessToken").GetString();
    }
}
