namespace Hhs.Protocols.Tests.Sync;

/// <summary>A device has the server's heads, and learns that only from the server's announcement.</summary>
public sealed class RepeatedHeadsTests
{
    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_device_that_has_missed_the_servers_heads_gets_one_answer_when_it_repeats_its_own(bool isReleased)
    {
        var star = new Star();
        var device = star.Join(isReleased: isReleased);

        device.Down.Lose();
        star.Pass(5 * star.Settings.KeepAliveEvery);

        Assert.Equal(device.Heads, device.Host.Sync.AgreedWith(Star.ServerId));
        Assert.Equal((2, 2), (device.Up.Messages.Count, device.Down.Messages.Count));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Without_a_loss_equal_heads_take_one_message_in_each_direction(bool isReleased)
    {
        var star = new Star();
        var device = star.Join(isReleased: isReleased);

        star.Pass(5 * star.Settings.KeepAliveEvery);

        Assert.Equal((1, 1), (device.Up.Messages.Count, device.Down.Messages.Count));
    }

    [Fact]
    public void A_burst_of_repeated_heads_gets_one_answer()
    {
        var star = new Star();
        var device = star.Join();
        star.Pass(star.Settings.RetellEvery);

        for (int i = 0; i < 10; i++) device.Up.Send(device.Up.Messages[0]);
        star.Deliver();

        Assert.Equal(2, device.Down.Messages.Count);
    }
}
