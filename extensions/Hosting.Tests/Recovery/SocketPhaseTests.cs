using Hhs.Hosting.Tests.Login;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>The state machine of <see cref="SocketRecovery"/>.</summary>
public sealed class SocketPhaseTests
{
    // The columns are the events LostMark, LostReceipt, ComparisonBegun, Compared and Synced. A dash is an event that cannot happen.
    private const string Table = """
        NotAhead:              Returning             Ahead                 ComparingAgain        -         -
        Returning:             -                     Returning             ReturningAndComparing -         Ahead
        ReturningAndComparing: -                     ReturningAndComparing ReturningAndComparing Returning Comparing
        Comparing:             ReturningAndComparing Comparing             Comparing             Ahead     -
        ComparingAgain:        ReturningAndComparing Comparing             ComparingAgain        NotAhead  -
        Ahead:                 Returning             Ahead                 Comparing             -         -
        """;

    [Fact]
    public void Each_event_leads_from_each_phase_to_the_phase_in_the_table()
    {
        var expected = Table.Split('\n').Select(row => string.Join(' ', row.Trim().Split(' ', StringSplitOptions.RemoveEmptyEntries)));

        var actual = Enum.GetValues<SocketPhase>().Select(phase =>
            $"{phase}: {string.Join(' ', Enum.GetValues<SocketEvent>().Select(happened => SocketRecovery.Next(phase, happened)?.ToString() ?? "-"))}");

        Assert.Equal(expected, actual);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_event_that_cannot_happen_is_logged_and_closes_the_socket()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        var socket = server.Users.SocketsOf(HhsUsers.HashOf("ann"))[0];

        await Assert.ThrowsAsync<System.Diagnostics.UnreachableException>(() => socket.Loop.CallAsync(() => socket.Recovery.Apply(SocketEvent.Synced)));

        await Eventually.Holds(() => socket.Link.HasEnded, "the socket has ended");
        Assert.Contains(server.Log.Lines, line => line.Text.Contains("internal error"));
    }
}
