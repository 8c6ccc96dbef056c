namespace Hhs.Replicas;

/// <summary>A device's own note of its last use, in the user's home object. Source: docs/protocol/private.md#home.</summary>
/// <remarks>It is only for display. A stolen device can claim a sign-out and keep its key.</remarks>
/// <param name="At">The time in seconds since 1970.</param>
/// <param name="IsSignOut">Whether the device was about to delete its key.</param>
internal sealed record DeviceUse(long At, bool IsSignOut)
{
    /// <summary>Returns null if the device has written no valid note.</summary>
    public static DeviceUse? Of(HomeRecord home, KeyId device)
    {
        var note = home.Of(Kind).FirstOrDefault(one => one.Device == device && one.Key == device.ToString())?.Value;
        if (note?["at"] is not Literal.Number { Value: >= 0 and <= uint.MaxValue } at) return null;
        return new((long)at.Value, note["out"] is Literal.Boolean { Value: true });
    }

    public Task WriteAsync(PersonHome home, KeyId device) => home.WriteAsync([($"{Kind} {device}", Literal.Map.Of(("at", At), ("out", IsSignOut)))]);

    private const string Kind = "used";
}
