namespace Hhs.Protocols.Tests.Sync;

public sealed class UnsentMessagesTests
{
    [Fact]
    public void Small_messages_that_are_drained_leave_nothing_behind_while_a_larger_one_stays_unsent()
    {
        var large = default(UnsentMessages).With(600);
        var unsent = large;

        for (int i = 0; i < 20; i++) unsent = unsent.With(40).Without(40);

        Assert.Equal(large, unsent);
        Assert.Equal(0, unsent.Without(600).Size);
    }
}
