using Hhs.Actors.Objects;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>Each member's device warns if nothing can become final.</summary>
public sealed class SealerWarningTests
{
    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_member_is_warned_of_a_removed_or_revoked_sealer_once_for_each_start_until_another_is_appointed(bool isRevoked)
    {
        var ann = SealingDevice.Founder();
        var (bob, carol) = (ann.Add(), ann.Add());
        ann.Write(new SealMessages.Appoint(bob.Key) { By = ann.Phrase });
        if (isRevoked) ann.Write(new MemberMessages.Decide(new AccessChange.Strikes(DeviceRevocation.Create(bob.Phrase, bob.Key))));
        else ann.Write(new LinkMessages.SendAway(bob.Person));
        carol.Receive(ann);
        carol.Idle();
        carol.Note();
        carol.Idle();
        Assert.Contains("Nothing becomes final", Assert.Single(carol.Warnings), StringComparison.Ordinal);
        carol.Restart();
        carol.Idle();
        Assert.Equal(2, carol.Warnings.Count);

        ann.Write(new SealMessages.Appoint("") { By = ann.Phrase });
        carol.Receive(ann);
        carol.Restart();
        carol.Idle();
        Assert.Equal(2, carol.Warnings.Count);
        Assert.NotNull(carol.Machine.Local.Members!.Outline);
    }

    [Fact]
    public void The_sealer_and_a_member_are_warned_if_the_sealer_runs_twice()
    {
        var ann = SealingDevice.Founder();
        var (bob, twin) = (ann.Add(), ann.Backup());
        ann.Write(new SpaceMessages.Write(SpacePayloads.Seal));
        twin.Write(new SpaceMessages.Write(SpacePayloads.Seal));
        ann.Receive(twin);
        bob.Receive(ann);
        foreach (var device in (SealingDevice[])[ann, bob])
        {
            device.Idle();
            Assert.Contains("runs on two machines", Assert.Single(device.Warnings), StringComparison.Ordinal);
        }
    }
}
