using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Actors.Tests.Journal;

public sealed class UnpackedBlockCacheTests
{
    [Theory]
    [InlineData(true, 19), InlineData(false, 10)]
    public void Only_a_device_drops_scanned_blocks_and_repeated_scans_unpack_a_block_at_most_twice(bool isDevice, int unpacked)
    {
        var cache = new UnpackedBlockCache();

        Assert.Equal(unpacked, Enumerable.Range(0, 20).Sum(_ => Scan()));

        // Returns the number of blocks that were not cached.
        int Scan() => Enumerable.Range(0, 10).Count(number =>
        {
            if (cache.TryRead(1, number, default, out _)) return false;
            var block = new UnpackedBlock(RecordCodec.Place(1, number), new byte[ContentHash.SizeBytes], [default], payloadBytes: 800_000);
            cache.Add(block, cache.Generation, dropsScanned: isDevice);
            return true;
        });
    }
}
