using System.Text;
using System.Text.Json;
using Hhs.Actors.Tests.Hostile;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;

namespace Hhs.Actors.Tests.Relay;

/// <summary>One connection of an rhost v0.1.0, replayed from a recording. Only the ids of the relay's requests are put in.</summary>
/// <remarks>Source: tests/Vectors/README.md, v0.1.0-relay.json.</remarks>
internal sealed class RecordedHost(RawPeer peer) : IAsyncDisposable
{
    private static readonly JsonElement Recording =
        JsonElement.Parse(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Vectors", "v0.1.0-relay.json")));
    private static readonly Frame[] Upload = Read("upload"), Newcomer = Read("newcomer");

    private sealed record Frame(bool IsOfHost, string Topic, string Text, SyncMessage? Message);

    /// <summary>The id of the database.</summary>
    public static string Root { get; } = Recording.GetProperty("database").GetString()!;

    /// <summary>The object for which the uploading host had dialled the connection that it kept. It is not the root.</summary>
    public static string FirstUploaded => Upload[0].Topic;

    /// <summary>The entries that the real newcomer was sent.</summary>
    public static HashSet<ContentHash> Downloaded =>
        [.. Newcomer.Select(frame => frame.Message).OfType<SyncMessage.PayloadMsg>().Select(payload => payload.Hash)];

    public RawPeer Peer => peer;

    /// <summary>Dials, and requests one object. Returns null if the relay rejects it.</summary>
    public static async Task<RecordedHost?> TryDialAsync(Uri relay, SecretKey key, string topic)
    {
        var peer = await RawPeer.ConnectAsync(relay, key);
        await peer.HandshakeAsync(KeyAgreement.Original);
        await peer.SendMuxAsync(new MuxFrame.Interest(topic));
        if (await peer.NextMuxAsync() is MuxFrame.Accept) return new(peer);
        await peer.DisposeAsync();
        return null;
    }

    /// <summary>Announces the database's objects, and answers until the relay has confirmed all of them.</summary>
    public async Task UploadAsync()
    {
        var announcements = Upload.Where(frame => frame is { IsOfHost: true, Message: SyncMessage.NewFrontier }).DistinctBy(frame => frame.Topic).ToList();
        var unconfirmed = announcements.ToDictionary(frame => frame.Topic, frame => ((SyncMessage.NewFrontier)frame.Message!).Frontier);
        foreach (var frame in announcements) await SendAsync(frame);
        while (unconfirmed.Count > 0)
        {
            var (topic, message) = await NextAsync();
            switch (message)
            {
                case SyncMessage.InitRequest: await SendAsync(Find<SyncMessage.InitResponse>(Upload, topic)!); break;
                case SyncMessage.NewFrontier told when unconfirmed.TryGetValue(topic, out var heads):
                    if (heads.ToHashSet().SetEquals(told.Frontier)) unconfirmed.Remove(topic);
                    else await SendAsync(Find<SyncMessage.NewFrontier>(Upload, topic)!);
                    break;
                case SyncMessage.HeaderRequest request:
                    string recordedId = ((SyncMessage.HeaderRequest)Find<SyncMessage.HeaderRequest>(Upload, topic)!.Message!).RequestId;
                    foreach (var answer in Upload.Where(frame => frame.IsOfHost && frame.Text.Contains(recordedId, StringComparison.Ordinal)))
                        await peer.SendTextAsync(answer.Text.Replace(recordedId, request.RequestId, StringComparison.Ordinal), topic);
                    break;
            }
        }
    }

    /// <summary>Announces nothing, and requests an object's entries only after the relay has announced it. Returns once all have arrived.</summary>
    public async Task<HashSet<ContentHash>> DownloadAsync()
    {
        HashSet<ContentHash> received = [];
        HashSet<string> requested = [];
        while (received.Count < Downloaded.Count)
        {
            var (topic, message) = await NextAsync();
            if (message is SyncMessage.PayloadMsg payload) received.Add(payload.Hash);
            if (message is SyncMessage.NewFrontier && Find<SyncMessage.HeaderRequest>(Newcomer, topic) is { } request && requested.Add(topic))
                await SendAsync(request);
        }
        return received;
    }

    /// <summary>Sends all requests of the newcomer, whatever the relay has announced.</summary>
    public async Task RequestAllAsync()
    {
        foreach (var frame in Newcomer.Where(frame => frame.Message is SyncMessage.HeaderRequest)) await SendAsync(frame);
    }

    public ValueTask DisposeAsync() => peer.DisposeAsync();

    // Returns the relay's next sync message. A host accepts each interest in an object of its database.
    private async Task<(string Topic, SyncMessage Message)> NextAsync()
    {
        while (true)
        {
            var frame = await peer.NextMuxAsync();
            if (frame is MuxFrame.Interest(var asked)) await peer.SendMuxAsync(new MuxFrame.Accept(asked));
            if (frame is MuxFrame.TopicData(var topic, var bytes) && SyncMessage.TryDecode(bytes.Span, out var message, out _)) return (topic, message);
        }
    }

    private Task SendAsync(Frame frame) => peer.SendTextAsync(frame.Text, frame.Topic);

    private static Frame? Find<T>(Frame[] session, string topic) => session.FirstOrDefault(frame => frame.Topic == topic && frame.Message is T);

    private static Frame[] Read(string session) => [.. Recording.GetProperty(session).EnumerateArray().Select(frame =>
    {
        string text = frame.GetProperty("message").GetString()!;
        var message = SyncMessage.TryDecode(Encoding.UTF8.GetBytes(text), out var decoded, out _) ? decoded : null;
        return new Frame(frame.GetProperty("from").GetString() == "host", frame.GetProperty("topic").GetString()!, text, message);
    })];
}
