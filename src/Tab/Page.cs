using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Replicas;

[assembly: SupportedOSPlatform("browser")]

namespace Hhs.Tab;

/// <summary>
/// The methods through which the web worker's JavaScript calls the .NET peer that runs in the browser. Arguments and results of calls are passed as JSON.
/// </summary>
internal static partial class Page
{
    private static readonly Dictionary<int, CancellationTokenSource> Listeners = [];
    private static FileJournal? _store;
    private static LoopPeer? _peer;

    /// <summary>Loads the store from its files. Without this call, the peer uses memory only, and loses its data when the page closes.</summary>
    /// <returns>Whether the worker's JavaScript must create a key file for the recovery phrase.</returns>
    [JSExport]
    internal static bool Load() => new UserSetting(_store = new(WorkerFile.Records, WorkerFile.Pieces, WorkerFile.ReservedBytes)).NeedsKey;

    /// <summary>Starts the peer.</summary>
    /// <param name="hasKeyFile">Whether the worker's JavaScript could read or create the key file for the recovery phrase.</param>
    /// <param name="delaysSync">Whether the connections and the background work wait for <see cref="StartSync"/>.</param>
    /// <returns>The names of the idempotent calls, separated by spaces.</returns>
    [JSExport]
    internal static string Open(bool hasKeyFile, bool delaysSync)
    {
        LoginAssembly.LoadOnFirstUse();
        HostCrypto.Installed = new ScriptCrypto();
        BatchCrypto.Installed = new WebBatchCrypto();
        if (hasKeyFile) _store!.RecoveryKey = new WorkerKey();
        var journal = _store ?? (IJournal)new MemoryJournal();
        new UserSetting(journal).Recover(Note);
        var environment = PeerEnvironment.Default with
        {
            NewGroup = host => new GroupMachine(host), OnGroupGeneration = OnGroupGeneration, SyncDelay = delaysSync ? SyncDelayMax : null,
        };
        _peer = new(journal, PortFrames.ConnectAsync, WebCrypto.VerifyAsync, environment: environment, createLogin: LoginLoader.Create);
        _peer.PeersChanged += () => Tell(PeersChanged, "{}");
        _peer.Logged += Note;
        _peer.Erasing = OnErasing;
        return string.Join(' ', CallTable.All.Where(call => call.IsIdempotent).Select(call => call.Name));
    }

    /// <inheritdoc cref="LoopPeer.StartSync"/>
    [JSExport]
    internal static void StartSync() => _peer?.StartSync();

    /// <inheritdoc cref="FileJournal.TryMigrate"/>
    [JSExport]
    internal static bool TryMigrate() => _store!.TryMigrate();

    /// <summary>Runs a call from the page. Returns '+' followed by the JSON result, or '-' followed by an error code and a message.</summary>
    [JSExport]
    internal static Task<string> Call(string name, string arguments) => ToResponseAsync(() => name == AddBatch.Name
        ? AddBatch.InvokeAsync(_peer!, arguments)
        : CallTable.InvokeAsync(_peer!, name, CallText.ParseArguments(arguments)));

    /// <summary>
    /// Starts watching an object for changes, or starts an attachment transfer, as <paramref name="arguments"/> specifies.
    /// Each message to the page is labelled with <paramref name="number"/>. <see cref="Ignore"/> stops it.
    /// </summary>
    [JSExport]
    internal static void Listen(int number, string arguments)
    {
        var cancellation = new CancellationTokenSource();
        Listeners[number] = cancellation;
        // Start the listener through the peer's event loop, so that it starts after all earlier calls from the page.
        _peer!.Loop.Post(() => _ = ListenAsync(number, arguments, cancellation.Token));
    }

    /// <summary>Cancels the listener or transfer that <see cref="Listen"/> started.</summary>
    [JSExport]
    internal static void Ignore(int number)
    {
        if (Listeners.Remove(number, out var cancellation)) cancellation.Cancel();
    }

    /// <summary>Commits pending writes, and closes the store.</summary>
    [JSExport]
    internal static async Task Close()
    {
        if (_peer is not null) await _peer.DisposeAsync().ConfigureAwait(false);
        _peer = null;
    }

    /// <summary>Starts a session with another peer in the same page, over a message port.</summary>
    /// <param name="port">The number of the port.</param>
    /// <param name="dialled">The expected key id of the other peer if this side starts the handshake; empty if this side responds.</param>
    [JSExport]
    internal static void Connect(int port, string dialled) => _peer!.Accept(new PortFrames(port), KeyId.TryParse(dialled, out var key) ? key : null);

    /// <summary>Delivers a frame from a WebSocket or a message port. Null means that the connection has closed.</summary>
    [JSExport]
    internal static void Arrived(int port, byte[]? frame) => PortFrames.Arrived(port, frame);

    private static void OnErasing(string collection, bool keepsId)
    {
        if (EraseResults(collection, keepsId) is { Length: > 0 } error) throw new JournalException(JournalFault.Full, error);
    }

    private static void OnGroupGeneration(ContentHash group, int? generation)
    {
        if (SetGeneration(group.ToString(), generation) is { Length: > 0 } error) throw new JournalException(JournalFault.Full, error);
    }

    /// <summary>Removes a group's stored screens from the disk if they are of another generation. Returns an error message, or an empty string.</summary>
    [JSImport("setGeneration", "worker")]
    private static partial string SetGeneration(string group, int? generation);

    /// <summary>Removes a collection's stored results from the disk. Returns an error message, or an empty string on success.</summary>
    [JSImport("eraseResults", "worker")]
    private static partial string EraseResults(string collection, bool keepsId);

    [JSImport("note", "worker")]
    private static partial void Note(string what);

    [JSImport("tell", "worker")]
    private static partial void Tell(int number, string what);

    // The next imports access the data of an attachment upload or download.
    // The worker's JavaScript holds that data as a Blob, and `number` identifies the transfer.

    /// <summary>
    /// Appends bytes to the Blob of an attachment download.
    /// The task completes only after the web worker has handled its queued messages, so that a long download does not block them.
    /// </summary>
    [JSImport("collect", "blobs")] private static partial Task Collect(int number, byte[] bytes);

    [JSImport("finish", "blobs")] private static partial void Finish(int number, string answer);

    [JSImport("size", "blobs")] private static partial double SizeOf(int number);

    /// <summary>Reads bytes of the Blob into the buffer. Returns an error message, or an empty string on success.</summary>
    [JSImport("read", "blobs")]
    private static partial Task<string> ReadBlob(int number, double at, [JSMarshalAs<JSType.MemoryView>] ArraySegment<byte> to);

    private static async Task<string> ToResponseAsync(Func<Task<Literal>> work)
    {
        try
        {
            return CallText.FormatResult(await work().ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            return CallText.FormatError(failure);
        }
    }

    private static async Task ListenAsync(int number, string arguments, CancellationToken cancel)
    {
        try
        {
            var request = CallText.ParseArguments(arguments);
            if (request.Text("as") is "attach" or "bytes") await TransferAsync(number, request, cancel).ConfigureAwait(false);
            else await foreach (var change in PageChanges.WatchAsync(_peer!, request, cancel).ConfigureAwait(false))
                Tell(number, CallText.FormatResult(change));
        }
        catch (OperationCanceledException)
        {
            return;
        }
        catch (Exception failure)
        {
            // Report unexpected errors too. Otherwise the page would not learn that the listener has ended, and would wait forever.
            Tell(number, CallText.FormatError(failure));
        }
    }

    private static async Task TransferAsync(int number, Literal.Map arguments, CancellationToken cancel)
    {
        var call = new CallArguments(_peer!, arguments);
        void Progress(double part) => Tell(number, CallText.FormatResult(Literal.Map.Of(("part", part))));
        async Task<Literal> AddAsync()
        {
            using var file = new BlobStream(number);
            return await AttachmentCalls.AddAsync(call, file, Progress, cancel).ConfigureAwait(false);
        }
        Task<Literal> ReadAsync() => AttachmentCalls.ReadAsync(call, bytes => Collect(number, bytes.ToArray()), Progress, cancel);
        Finish(number, await ToResponseAsync(arguments.Text("as") == "attach" ? AddAsync : ReadAsync).ConfigureAwait(false));
    }

    private const int PeersChanged = 0;

    // An app may wait by mistake for a call that needs a peer. The delay must also end before a dial's timeout.
    private static readonly TimeSpan SyncDelayMax = TimeSpan.FromSeconds(5);

    private sealed class BlobStream(int number) : Stream
    {
        private byte[] _buffer = [];

        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override bool CanWrite => false;

        public override long Length { get; } = (long)SizeOf(number);

        public override long Position { get; set; }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = (int)Math.Clamp(Length - Position, 0, buffer.Length);
            if (count == 0) return 0;
            if (_buffer.Length < count) _buffer = new byte[count];
            string error = await ReadBlob(number, Position, new(_buffer, 0, count)).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            if (error.Length > 0) throw new HhsException(new(RejectCode.InvalidOperation, $"the file cannot be read: {error}"));
            _buffer.AsSpan(0, count).CopyTo(buffer.Span);
            Position += count;
            return count;
        }

        public override long Seek(long offset, SeekOrigin origin) =>
            Position = offset + origin switch { SeekOrigin.Current => Position, SeekOrigin.End => Length, _ => 0 };

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("a Blob is read asynchronously");

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Flush()
        {
        }
    }
}
