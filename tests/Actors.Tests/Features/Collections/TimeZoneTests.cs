using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Days and moments on devices in different time zones, as docs/types/collections.md explains them.</summary>
public sealed class TimeZoneTests
{
    private sealed record Bill(DateOnly Day, DateTime Plain, DateTime Local);

    [Fact]
    public void A_DateOnly_is_stored_without_a_time_zone_and_a_local_DateTime_is_read_as_the_same_instant_in_another_zone()
    {
        var (format, today) = (new ItemSerializer<Bill>(), new DateTime(2026, 12, 24, 0, 0, 0, DateTimeKind.Local));
        var stored = (Literal.Map)format.Write(new Bill(DateOnly.FromDateTime(today), DateTime.SpecifyKind(today, DateTimeKind.Unspecified), today));
        Assert.Equal(("2026-12-24", "2026-12-24T00:00:00"), (stored.Text("Day"), stored.Text("Plain")));
        Assert.Matches("^2026-12-24T00:00:00[+-]", stored.Text("Local"));

        var fromBerlin = format.Read(stored.With("Local", "2026-12-24T00:00:00+01:00"));
        Assert.Equal(new DateTime(2026, 12, 23, 23, 0, 0), fromBerlin.Local.ToUniversalTime());
    }
}
