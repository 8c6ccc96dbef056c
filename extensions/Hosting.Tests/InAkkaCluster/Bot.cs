using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Hosting.Tests.InAkkaCluster;

record Booking(string By);
record House(MapMember<Booking> Bookings);

sealed class Bot : ReceiveActor
{
    public Bot(HhsNode node, Ledger ledger)
    {
        Context.Subscribe(() => node.Groups.OpenAsync<House>("house"), after: () => ledger.Position);
        Receive<FinalWrite<House>>(write =>
        {
            var booked = write.ChangesOf(house => house.Bookings).Where(change => change.IsAdded).Select(change => change.Key);
            ledger.Save(write.IsGap ? ["some writes were missed"] : booked, write.Position);   // one transaction of your database
        });
        Receive<Status.Failure>(failure => throw failure.Cause);   // the supervisor restarts the bot
    }
}

/// <summary>The bot's database, which all members of the cluster share.</summary>
sealed class Ledger
{
    private volatile Row _row = new([], null);

    public string? Position => _row.Position;

    public string[] Lines => _row.Lines;

    /// <summary>Runs before each save, and may throw.</summary>
    public Action? OnSaving { get; set; }

    public void Save(IEnumerable<string> lines, string position)
    {
        OnSaving?.Invoke();
        _row = new([.. Lines, .. lines], position);
    }

    private sealed record Row(string[] Lines, string? Position);
}
