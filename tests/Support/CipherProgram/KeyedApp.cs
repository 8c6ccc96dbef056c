using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Hhs.CipherProgram;

/// <summary>The commands that use only the public API. Each <c>open</c> replaces the peer.</summary>
internal sealed class KeyedApp(string[] relays) : IAsyncDisposable
{
    private HhsPeer? _peer;

    public HhsPeer Peer => _peer ?? throw new InvalidOperationException("open a folder first");

    private IReplicatedMap<Note> Notes => Peer.Map("notes", AppJson.Default.Note);

    private IReplicatedMap<Note> Diary => Peer.Map("diary", AppJson.Default.Note, isPrivate: true);

    /// <summary>Opens a folder with a key in hexadecimal digits, or without a key if that text is empty.</summary>
    /// <remarks>Commas separate the old keys.</remarks>
    public async Task<string> OpenAsync(string folder, string hexKey, string? oldKeys = null, Action<double>? progress = null)
    {
        await DisposeAsync();
        byte[]? key = ParseKey(hexKey);
        byte[]?[] old = [.. oldKeys?.Split(',').Select(ParseKey) ?? []];
        _peer = new() { Folder = folder, StoreKey = key, OldStoreKeys = old, MigrationProgress = new Reporter(progress), Peers = relays, Warn = _ => { } };
        CryptographicOperations.ZeroMemory(key);
        await _peer.OpenAsync();
        return "opened";
    }

    /// <summary>Changes the key, and stops at the progress report with the given number until the process is killed.</summary>
    public Task<string> ChangeAndPauseAsync(string folder, string hexKey, string oldKeys, int step) => OpenAsync(folder, hexKey, oldKeys, share =>
    {
        if (step-- > 0) return;
        Console.WriteLine($"paused at {share}");
        Console.Read();
    });

    /// <summary>Disposes of the peer while it changes the key.</summary>
    public async Task<string> ChangeAndDisposeAsync(string folder, string hexKey, string oldKeys)
    {
        try
        {
            return await OpenAsync(folder, hexKey, oldKeys, share =>
            {
                // The disposal runs on another thread. A pending sync ends as soon as the peer's work is cancelled.
                var sync = Peer.SyncAsync(Timeout.InfiniteTimeSpan);
                _ = CloseAsync();
                sync.Wait();
            });
        }
        catch (ObjectDisposedException)
        {
            await DisposeAsync();
            return "cancelled";
        }
    }

    public async Task<string> CloseAsync()
    {
        await DisposeAsync();
        return "closed";
    }

    public async Task<string> FillAsync(string text, int count)
    {
        await Diary.PutAsync("today", new(text));
        var notes = Notes;
        for (int number = 0; number < count; number++) await notes.PutAsync($"{number}", new(text + RandomNumberGenerator.GetHexString(600)));
        return "filled";
    }

    public async Task<string> ReadAsync() => $"{(await Notes.ToDictionaryAsync()).Count} and {(await Diary.ToDictionaryAsync()).Count}";

    /// <summary>Adds a file that repeats the text. The kind <c>paused</c> stops at the end of the stream, until the process is killed.</summary>
    public async Task<string> UploadAsync(string text, string kind)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(text, 300_000 / text.Length)));
        using var content = kind == "seekable" ? new MemoryStream(bytes) : new Upload(bytes, pauses: kind == "paused");
        var file = await Peer.Attachments.AddAsync(content, text);
        await Notes.PutAsync(kind, new(text, file));
        return await StartOfAsync(file);
    }

    public async Task<string> DownloadAsync(string invitation)
    {
        var shared = Peer.Map("shared", AppJson.Default.Note);
        await shared.JoinAsync(invitation);
        await Peer.SyncAsync(Timeout.InfiniteTimeSpan);
        return await StartOfAsync((await shared.GetAsync("photo"))!.Photo!);
    }

    public ValueTask DisposeAsync() => _peer?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static byte[]? ParseKey(string hex) => hex == "" ? null : Convert.FromHexString(hex);

    // Reads the whole file, and returns its first characters.
    private async Task<string> StartOfAsync(Attachment file)
    {
        using var reader = new StreamReader(await Peer.Attachments.OpenAsync(file));
        return (await reader.ReadToEndAsync())[..file.Name.Length];
    }

    private sealed class Reporter(Action<double>? report) : IProgress<double>
    {
        public void Report(double value) => report?.Invoke(value);
    }

    private sealed class Upload(byte[] bytes, bool pauses) : MemoryStream(bytes)
    {
        public override bool CanSeek => false;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int read = await base.ReadAsync(buffer, cancellationToken);
            if (read > 0 || !pauses) return read;
            Console.WriteLine("paused");
            return Console.Read();
        }
    }
}

internal sealed record Note(string Text, Attachment? Photo = null);

[JsonSerializable(typeof(Note))]
internal sealed partial class AppJson : JsonSerializerContext;
