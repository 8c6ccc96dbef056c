using Hhs.Sqlite;

namespace Hhs.Actors.Tests.Journal;

public sealed class NetworkDriveTests
{
    private static readonly string[] Mounts =
    [
        "22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw",
        "90 22 0:45 / /home rw,relatime shared:2 - nfs4 server:/home rw,vers=4.2",
        "91 22 0:46 / /mnt/with\\040space rw - fuse.sshfs me@server:/ rw",
    ];

    [Theory]
    [InlineData(/* major */ 8, /* minor */ 1, "ext4", /* isNetwork */ false)]
    [InlineData(/* major */ 0, /* minor */ 45, "nfs4", /* isNetwork */ true)]
    [InlineData(/* major */ 0, /* minor */ 46, "fuse.sshfs", /* isNetwork */ true)]
    [InlineData(/* major */ 0, /* minor */ 4, /* kind */ null, /* isNetwork */ false)]
    public void The_file_system_type_is_read_from_the_mount_with_the_same_device_number(uint major, uint minor, string? kind, bool isNetwork)
    {
        Assert.Equal(kind, NetworkDrive.KindOf(new(major | ((ulong)minor << 32), 1), Mounts));
        Assert.Equal(isNetwork, kind is not null && NetworkDrive.IsNetwork(kind));
    }

    [Theory]
    [InlineData("fuse.gocryptfs")]
    [InlineData("fuseblk")]
    [InlineData("9p")]
    [InlineData("virtiofs")]
    public void Encrypted_folders_and_drives_of_a_virtual_machine_host_are_not_network_drives(string kind) => Assert.False(NetworkDrive.IsNetwork(kind));

    [Fact]
    public void The_temporary_folder_is_not_on_a_network_drive() => Assert.Null(NetworkDrive.Of(Path.GetTempPath()));
}
