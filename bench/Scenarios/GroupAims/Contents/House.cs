using Hhs.Actors.Collections;
using Hhs.Groups;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>The maps of <see cref="ContentsScenario.Rules"/>.</summary>
internal sealed record House(MapMember<Topic> Agenda, MapMember<Booking> Bookings, MapMember<Expense> Expenses)
{
    public static Task<IGroup<House>> OpenAsync(HhsPeer peer, string name = "house") => peer.Groups.OpenAsync<House>(name, ContentsScenario.Rules);

    public static async Task WhenSealedAsync(IGroup<House> house) => await house.WatchStatusAsync().FirstAsync(status => status.Unsealed == 0);
}

internal sealed record Topic(string Notes);

internal sealed record Booking(string By, DateTimeOffset Start);

internal sealed record Expense(DateOnly Date, string Category, string Text, decimal Amount, string PaidBy);
