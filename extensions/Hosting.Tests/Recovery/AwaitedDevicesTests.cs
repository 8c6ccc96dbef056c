using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>The stored list of the devices for which a recovery waits.</summary>
public sealed class AwaitedDevicesTests
{
    private readonly MemoryJournal _journal = new();
    private readonly AwaitedDevice _empty = new("empty"), _other = new("other");

    [Fact]
    public void A_device_that_came_without_a_copy_is_not_missing_when_a_mark_names_it_after_a_restart()
    {
        new AwaitedDevices(_journal).AddEmpty([_empty]);
        var devices = new AwaitedDevices(_journal);
        Assert.Empty(devices.ReadAll());

        devices.Merge([_empty, _other]);

        Assert.Equal([_other], devices.ReadAll().Where(devices.IsMissing));
    }

    [Fact]
    public void The_next_recovery_waits_for_a_device_that_came_without_a_copy_during_the_last_one()
    {
        var devices = new AwaitedDevices(_journal);
        devices.AddEmpty([_empty]);

        devices.Reset(DateTimeOffset.UnixEpoch);

        Assert.True(devices.IsMissing(_empty));
    }
}
