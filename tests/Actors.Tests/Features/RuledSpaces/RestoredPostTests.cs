using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>Nobody downloads the file of a removed member's late post, until an owner restores that post.</summary>
public sealed class RestoredPostTests
{
    [Theory]
    [InlineData(false), InlineData(true)]
    public void Restoring_a_post_requests_a_scan_for_its_file(bool restarts)
    {
        var ann = SealingDevice.Founder();
        var eve = ann.Add();
        int removal = ann.Log.Count;
        ann.Write(new LinkMessages.SendAway(eve.Person));
        var photo = Literal.Map.Of(("attachment", ContentHash.Of("photo"u8).ToString()));
        eve.WriteUnchecked(SpacePayloads.Transact([], [("Notes", RuledPayloads.Put("photo", photo))], isReviewed: false));
        ann.Receive(eve);
        if (restarts) ann.Restart();
        int scans = ann.RequestedScans;

        ann.Write(new MemberMessages.RestoreTexts([ann.Entries[removal].Hash]));

        Assert.True(ann.RequestedScans > scans);
    }
}
