using System.Runtime.InteropServices.JavaScript;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Peer.Calls;

namespace Hhs.Tab;

// Bytes of attachments. The worker's script has the Blob of each transfer, under the number of its listener.
internal static partial class Page
{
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

    /// <summary>Done after the worker has heard the messages that wait.</summary>
    [JSImport("collect", "blobs")] private static partial Task Collect(int number, byte[] bytes);

    [JSImport("finish", "blobs")] private static partial void Finish(int number, string answer);

    [JSImport("size", "blobs")] private static partial double SizeOf(int number);

    /// <summary>Empty once the bytes are written, or why not.</summary>
    [JSImport("read", "blobs")]
    private static partial Task<string> ReadBlob(int number, double at, [JSMarshalAs<JSType.MemoryView>] ArraySegment<byte> to);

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
