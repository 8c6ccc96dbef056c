using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Peer.Calls;
using Hhs.Peer.Store;

[assembly: SupportedOSPlatform("browser")]

namespace Hhs.Tab;

/// <summary>Interface between the worker's script and the peer: all as JSON.</summary>
internal static partial class Page
{
    private static readonly Dictionary<int, CancellationTokenSource> Listening = [];
    private static FileJournal? _store;
    private static LoopPeer? _peer;

    /// <summary>Reads the store's file. Without this call all is gone with the page.</summary>
    /// <returns>Whether a key file for the recovery phrase is to be made.</returns>
    [JSExport]
    internal static bool Load() => new PersonSetting(_store = new(WorkerFile.Records, WorkerFile.Pieces, SpareBytes)).NeedsKey;

    /// <summary>Starts the peer.</summary>
    /// <param name="hasKeyFile">Whether the key file could be read, or made.</param>
    /// <returns>The names of the calls that can be repeated, with blanks between.</returns>
    [JSExport]
    internal static string Open(bool hasKeyFile)
    {
        HostCrypto.Installed = new ScriptCrypto();
        if (hasKeyFile) _store!.RecoveryKey = new WorkerKey();
        var journal = _store ?? (IJournal)new MemoryJournal();
        new PersonSetting(journal).Tidy(Note);
        _peer = new(journal, PortFrames.ConnectAsync, WebCrypto.VerifyAsync);
        _peer.PeersChanged += () => Tell(PeersChanged, "{}");
        _peer.Noted += Note;
        return string.Join(' ', CallTable.All.Where(call => call.IsIdempotent).Select(call => call.Name));
    }

    /// <summary>Does what the page asks for; answers JSON behind a '+', or why not behind a '-'.</summary>
    [JSExport]
    internal static Task<string> Call(string name, string arguments) => AnswerAsync(() => CallTable.DoAsync(_peer!, name, Read(arguments)));

    /// <summary>Tells of each change in an object under a number, until <see cref="Ignore"/>.</summary>
    [JSExport]
    internal static void Listen(int number, string arguments)
    {
        var end = new CancellationTokenSource();
        Listening[number] = end;
        _peer!.Loop.Post(() => _ = ListenAsync(number, arguments, end.Token));   // after what was asked for before
    }

    /// <summary>Ends what <see cref="Listen"/> began.</summary>
    [JSExport]
    internal static void Ignore(int number)
    {
        if (Listening.Remove(number, out var end)) end.Cancel();
    }

    /// <summary>Stores what is under way, and closes the store.</summary>
    [JSExport]
    internal static async Task Close()
    {
        if (_peer is not null) await _peer.DisposeAsync().ConfigureAwait(false);
        _peer = null;
    }

    /// <summary>Takes a connection to another peer in the page.</summary>
    /// <param name="port">Its number.</param>
    /// <param name="dialled">The key id that must be there, for the side that begins; empty for the other.</param>
    [JSExport]
    internal static void Connect(int port, string dialled) => _peer!.Take(new PortFrames(port), KeyId.TryParse(dialled, out var key) ? key : null);

    /// <summary>A frame has come from another peer in the page; none: it has gone.</summary>
    [JSExport]
    internal static void Arrived(int port, byte[]? frame) => PortFrames.Arrived(port, frame);

    [JSImport("note", "worker")]
    private static partial void Note(string what);

    [JSImport("tell", "worker")]
    private static partial void Tell(int number, string what);

    // The script of the worker holds the Blob of each attachment transfer, under the number of its listener.

    /// <summary>Done after the worker has heard the messages that wait.</summary>
    [JSImport("collect", "blobs")] private static partial Task Collect(int number, byte[] bytes);

    [JSImport("finish", "blobs")] private static partial void Finish(int number, string answer);

    [JSImport("size", "blobs")] private static partial double SizeOf(int number);

    /// <summary>Empty once the bytes are written, or why not.</summary>
    [JSImport("read", "blobs")]
    private static partial Task<string> ReadBlob(int number, double at, [JSMarshalAs<JSType.MemoryView>] ArraySegment<byte> to);

    private static async Task<string> AnswerAsync(Func<Task<Literal>> work)
    {
        try
        {
            return "+" + Write(await work().ConfigureAwait(false));
        }
        catch (HhsException refused)
        {
            return $"-{refused.Why.Code} {refused.Message}";
        }
        catch (JournalException full)
        {
            return $"-{RejectCode.NotStored} {full.Message}";
        }
        catch (Exception failure)
        {
            return $"-Failed {failure.Message}";
        }
    }

    private static async Task ListenAsync(int number, string arguments, CancellationToken cancel)
    {
        try
        {
            var asked = Read(arguments);
            if (asked.Text("as") is "attach" or "bytes") await TransferAsync(number, asked, cancel).ConfigureAwait(false);
            else await foreach (var change in Changes.Of(_peer!, asked, cancel).ConfigureAwait(false)) Tell(number, "+" + Write(change));
        }
        catch (OperationCanceledException)
        {
            return;
        }
        catch (HhsException refused)
        {
            Tell(number, $"-{refused.Why.Code} {refused.Message}");
        }
    }

    private static async Task TransferAsync(int number, Literal.Map arguments, CancellationToken cancel)
    {
        var call = new Call(_peer!, arguments);
        void Progress(double part) => Tell(number, "+" + Write(Literal.Map.Of(("part", part))));
        async Task<Literal> AddAsync()
        {
            using var file = new BlobStream(number);
            return await AttachmentCalls.AddAsync(call, file, Progress, cancel).ConfigureAwait(false);
        }
        Task<Literal> ReadAsync() => AttachmentCalls.ReadAsync(call, bytes => Collect(number, bytes.ToArray()), Progress, cancel);
        Finish(number, await AnswerAsync(arguments.Text("as") == "attach" ? AddAsync : ReadAsync).ConfigureAwait(false));
    }

    private static Literal.Map Read(string json) =>
        LiteralReader.TryRead(Encoding.UTF8.GetBytes(json), int.MaxValue, out var literal, out var why)
            ? (Literal.Map)literal
            : throw new HhsException(new(RejectCode.Malformed, why.Detail));

    private static string Write(Literal literal) => Encoding.UTF8.GetString(CanonicalJson.InScratch(literal, CanonicalJson.Form.Stored));

    private const int PeersChanged = 0;
    private const long SpareBytes = 2 << 20;   // of the browser's quota: attachments leave so much to lists

    private sealed class BlobStream(int number) : Stream
    {
        private byte[] _read = [];

        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override bool CanWrite => false;

        public override long Length { get; } = (long)SizeOf(number);

        public override long Position { get; set; }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = (int)Math.Clamp(Length - Position, 0, buffer.Length);
            if (count == 0) return 0;
            if (_read.Length < count) _read = new byte[count];
            string trouble = await ReadBlob(number, Position, new(_read, 0, count)).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            if (trouble.Length > 0) throw new HhsException(new(RejectCode.InvalidOperation, $"the file cannot be read: {trouble}"));
            _read.AsSpan(0, count).CopyTo(buffer.Span);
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
