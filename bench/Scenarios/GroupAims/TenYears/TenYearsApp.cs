using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>The measured app. It joins or opens the group, reads ten items and writes one, and prints its processor seconds and the items before.</summary>
internal static class TenYearsApp
{
    public static async Task RunAsync(TextWriter output, string folder, string invitation)
    {
        await using var peer = new HhsPeer { Folder = folder };
        var group = await (invitation.Length > 0 ? peer.Groups.JoinAsync<Hall>(Name, invitation) : peer.Groups.OpenAsync<Hall>(Name));
        var seats = group.Map(hall => hall.Seats);
        await seats.OrderBy(seat => seat.Note).Take(GroupScreen.PageSize).ToListAsync();
        int count = await seats.CountAsync();
        await seats.AddAsync(new(group.Me, "Hello"));
        output.WriteLine(FormattableString.Invariant($"{ProcessorSteps.Seconds()} {count}"));
    }

    private const string Name = "hall";

    private sealed record Seat(string By, string Note);

    private sealed record Hall(MapMember<Seat> Seats);
}
