using System.Security.Cryptography;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>The temporary copy of a stream that cannot seek, such as an upload. An attachment's content is read twice.</summary>
internal abstract class UploadSpool : IDisposable
{
    /// <summary>Creates the spool that suits this system.</summary>
    public static UploadSpool Create() => OperatingSystem.IsBrowser() ? new InMemory(BrowserBytesMax) : new InFile(CreateTempFile());

    /// <summary>Reads the rest of a stream asynchronously, and returns a seekable copy. The copy owns this spool.</summary>
    /// <exception cref="HhsException">The stream is too long.</exception>
    public async Task<Stream> CopyAsync(Stream content, string name, CancellationToken cancel)
    {
        var piece = new byte[PieceCodec.Bytes];
        try
        {
            long size = 0;
            for (int number = 0; ; number++)
            {
                int length = await content.ReadAtLeastAsync(piece, piece.Length, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
                CheckSize(name, size += length);
                if (length > 0) await WriteAsync(number, piece.AsMemory(0, length), cancel).ConfigureAwait(false);
                if (length < piece.Length) return new AttachmentStream(size, ReadAsync, this);
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public abstract void Dispose();

    protected virtual void CheckSize(string name, long size) => AttachmentWriter.CheckSize(name, size, isFinalSize: false);

    protected abstract Task WriteAsync(int number, ReadOnlyMemory<byte> piece, CancellationToken cancel);

    protected abstract Task<ReadOnlyMemory<byte>> ReadAsync(int number, CancellationToken cancel);

    private static FileStream CreateTempFile()
    {
        string path = TempFiles.PathNextTo(Path.Join(Path.GetTempPath(), "hhs-attachment"));
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, BufferSize = 0 };
        if (OperatingSystem.IsWindows()) options.Options = FileOptions.DeleteOnClose;
        else options.UnixCreateMode = TempFiles.OwnerOnly;
        var file = new FileStream(path, options);
        try
        {
            // Unlink the open file, so that it disappears even if the process is killed.
            if (!OperatingSystem.IsWindows()) File.Delete(path);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    // A browser's store holds no more attachments than this.
    private const long BrowserBytesMax = 256L << 20;

    /// <summary>Encrypts the pieces with a key that stays in memory, because the bytes of a deleted file remain on the disk.</summary>
    internal sealed class InFile(Stream file) : UploadSpool
    {
        private readonly byte[] _key = RandomNumberGenerator.GetBytes(KeyDerivation.KeyBytes);

        public override void Dispose() => file.Dispose();

        protected override Task WriteAsync(int number, ReadOnlyMemory<byte> piece, CancellationToken cancel) =>
            file.WriteAsync(PieceCodec.Encrypt(_key, number, piece.Span), cancel).AsTask();

        protected override async Task<ReadOnlyMemory<byte>> ReadAsync(int number, CancellationToken cancel)
        {
            var encrypted = new byte[PieceCodec.EncryptedBytes];
            file.Position = (long)number * encrypted.Length;
            int length = await file.ReadAtLeastAsync(encrypted, encrypted.Length, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
            return PieceCodec.Decrypt(_key, number, encrypted.AsSpan(0, length)) ?? throw new IOException("the temporary copy of the file is damaged");
        }
    }

    /// <summary>For a browser, which has no temporary files.</summary>
    internal sealed class InMemory(long bytesMax) : UploadSpool
    {
        private readonly List<byte[]> _pieces = [];

        public override void Dispose() => _pieces.Clear();

        protected override void CheckSize(string name, long size)
        {
            if (size <= bytesMax) return;
            throw new HhsException(new(RejectCode.OverLimit, $"{SafeNames.Sanitize(name)} is too large: a browser stores at most {bytesMax:N0} bytes"));
        }

        protected override Task WriteAsync(int number, ReadOnlyMemory<byte> piece, CancellationToken cancel)
        {
            _pieces.Add(piece.ToArray());
            return Task.CompletedTask;
        }

        protected override Task<ReadOnlyMemory<byte>> ReadAsync(int number, CancellationToken cancel) => Task.FromResult<ReadOnlyMemory<byte>>(_pieces[number]);
    }
}
