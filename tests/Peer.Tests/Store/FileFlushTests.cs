using Hhs.Replicas;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Peer.Tests.Store;

public sealed class FileFlushTests
{
    [Fact]
    public void A_failed_flush_throws_on_every_runtime()
    {
        Platform.NeedsLinux("only there does .NET ignore the error");
        using var notOpen = new SafeFileHandle(int.MaxValue, ownsHandle: false);
        var failure = Assert.Throws<IOException>(() => FileFlush.Flush(notOpen, "store.hhs"));
        Assert.StartsWith("store.hhs cannot be flushed", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Flushing_a_device_file_such_as_dev_null_does_not_throw()
    {
        Platform.NeedsLinux("it uses /dev/null");
        using var device = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        Assert.Null(Record.Exception(() => FileFlush.Flush(device, "/dev/null")));
    }
}
