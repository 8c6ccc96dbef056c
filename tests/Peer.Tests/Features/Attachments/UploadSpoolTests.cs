using System.IO.Pipelines;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments;

/// <summary>The temporary copy of a stream that cannot seek.</summary>
public sealed class UploadSpoolTests
{
    [Theory]
    [InlineData(0), InlineData(1), InlineData(PieceCodec.Bytes), InlineData((2 * PieceCodec.Bytes) + 1)]
    public async Task A_copy_can_be_read_twice(int size)
    {
        byte[] bytes = new byte[size];
        new Random(size).NextBytes(bytes);
        foreach (var spool in (UploadSpool[])[UploadSpool.Create(), new UploadSpool.InMemory(size)])
        {
            await using var copy = await CopyAsync(spool, bytes);
            for (int pass = 0; pass < 2; pass++)
            {
                var read = new MemoryStream();
                copy.Position = 0;
                await copy.CopyToAsync(read);
                Assert.Equal(bytes, read.ToArray());
            }
        }
    }

    [Fact]
    public async Task The_file_has_no_plain_bytes_and_is_closed_with_the_copy()
    {
        var file = new MemoryStream();
        await (await CopyAsync(new UploadSpool.InFile(file), new byte[2 * PieceCodec.Bytes])).DisposeAsync();
        Assert.False(file.CanRead);
        byte[] stored = file.ToArray();
        Assert.Equal((2 * PieceCodec.EncryptedBytes, -1), (stored.Length, stored.AsSpan().IndexOf(new byte[16])));
        Assert.NotEqual(stored[..16], stored[PieceCodec.EncryptedBytes..][..16]);
    }

    [Fact]
    public async Task A_damaged_file_is_not_read()
    {
        var file = new MemoryStream();
        await using var copy = await CopyAsync(new UploadSpool.InFile(file), [1, 2, 3]);
        file.GetBuffer()[0] ^= 1;
        await Assert.ThrowsAsync<IOException>(() => copy.CopyToAsync(Stream.Null));
    }

    [Fact]
    public async Task A_browser_refuses_an_upload_that_is_larger_than_its_store()
    {
        var failure = await Assert.ThrowsAsync<HhsException>(() => CopyAsync(new UploadSpool.InMemory(2), [1, 2, 3]));
        Assert.Equal(RejectCode.OverLimit, failure.Why.Code);
    }

    private static Task<Stream> CopyAsync(UploadSpool spool, byte[] bytes) =>
        spool.CopyAsync(PipeReader.Create(new MemoryStream(bytes)).AsStream(), "a.bin", CancellationToken.None);
}
