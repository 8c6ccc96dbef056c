using Hhs.Actors.Collections;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The pure rules for rights, as tables. Times are minutes, and null is a login without a time.</summary>
public sealed class RightsRulesTests
{
    [Theory]
    // mayWrite, isNewlyLowered, issued, loweredIssued
    [InlineData(false, true, 2, 1, nameof(KeyFate.Revoked))]
    [InlineData(false, false, 2, 1, nameof(KeyFate.Revoked))]
    [InlineData(false, true, null, 1, nameof(KeyFate.Revoked))]
    [InlineData(true, true, 2, 1, nameof(KeyFate.Kept))]
    [InlineData(true, true, 1, 1, nameof(KeyFate.Replaced))]
    [InlineData(true, true, 1, 2, nameof(KeyFate.Replaced))]
    [InlineData(true, true, null, 1, nameof(KeyFate.Replaced))]
    [InlineData(true, true, 2, null, nameof(KeyFate.Replaced))]
    [InlineData(true, false, 1, 2, nameof(KeyFate.Kept))]
    [InlineData(true, false, null, null, nameof(KeyFate.Kept))]
    public void A_login_with_reduced_access_retires_the_write_keys_of_older_logins_once(
        bool mayWrite, bool isNewlyLowered, int? issued, int? loweredIssued, string fate) =>
        Assert.Equal(fate, $"{RightsRules.FateOf(mayWrite, isNewlyLowered, At(issued), At(loweredIssued))}");

    [Theory]
    [InlineData(Access.Read, Access.Write, true)]
    [InlineData(Access.Read, Access.Read, false)]
    [InlineData(Access.Read, Access.None, true)]
    [InlineData(Access.None, Access.Write, true)]
    [InlineData(Access.None, Access.Read, true)]
    [InlineData(Access.None, Access.None, false)]
    public void Access_counts_as_newly_reduced_only_if_it_differs_from_the_right_recorded_for_the_device(Access access, Access recorded, bool isNew)
    {
        var right = recorded == Access.None ? null : new DeviceRight(KeyOf('a'), "boards/a", default, recorded == Access.Write ? KeyOf('a') : null);
        Assert.Equal(isNew, RightsRules.IsNewlyLowered(access, right));
    }

    [Theory]
    // issued, revokedAt
    [InlineData(1, null, false)]
    [InlineData(null, null, false)]
    [InlineData(1, 2, true)]
    [InlineData(2, 2, false)]
    [InlineData(3, 2, false)]
    [InlineData(null, 2, true)]
    public void A_revocation_ends_earlier_logins_and_logins_without_a_time(int? issued, int? revokedAt, bool isRevoked) =>
        Assert.Equal(isRevoked, RightsRules.IsLoginRevoked(At(issued), At(revokedAt)));

    [Theory]
    // Each letter is a device, and "a" was used least recently. Null refuses the new device.
    [InlineData("", 4, "")]
    [InlineData("abc", 4, "")]
    [InlineData("", 3, "a")]
    [InlineData("a", 3, "b")]
    [InlineData("b", 2, "ac")]
    [InlineData("abc", 3, null)]
    [InlineData("ab", 2, null)]
    public void A_new_device_at_the_limit_replaces_the_least_recently_used_offline_device(string connected, int devicesMax, string? evicted)
    {
        LoginDevice[] others = [.. "cab".Select(letter => new LoginDevice(default, KeyOf(letter), new(), Issued: null, Used: At(letter)!.Value))];
        var chosen = RightsRules.ChooseEvicted(others, [.. connected.Select(KeyOf)], devicesMax);
        Assert.Equal(evicted?.Select(KeyOf), chosen?.Select(device => device.Key));
    }

    private static DateTimeOffset? At(int? minute) => minute is null ? null : DateTimeOffset.UnixEpoch.AddMinutes(minute.Value);

    private static KeyId KeyOf(char letter) => new(ContentHash.Of([(byte)letter]));
}
