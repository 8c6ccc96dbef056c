using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>A new writer can get ahead of all unsealed entries, so the sealer seals before it admits one.</summary>
public sealed class AdmissionSealTests
{
    private readonly SealingDevice _ann = SealingDevice.Founder();

    [Fact]
    public void The_sealer_seals_before_it_adds_promotes_or_invites()
    {
        var note = _ann.Note();
        var reader = _ann.Add(Right.Read);
        Assert.True(reader.IsFinal(note));

        _ann.Restart();
        _ann.ReportSynced();
        foreach (var admit in (IObjectCommand[])[new MemberMessages.LetInKnown(reader.Person, Right.Write), Invitation()])
        {
            note = _ann.Note();
            int entries = _ann.Log.Count;
            _ann.Write(admit);
            reader.Receive(_ann.Entries[..(entries + 1)]);
            Assert.True(reader.IsFinal(note));
        }
    }

    [Fact]
    public void A_space_that_was_never_shared_is_sealed_for_its_first_member_without_a_sync()
    {
        var note = _ann.Note();
        _ann.Restart();
        Assert.True(_ann.Add().IsFinal(note));
    }

    [Fact]
    public void A_restored_sealer_that_has_not_synced_warns_and_does_not_contradict_its_lost_seal()
    {
        _ann.Add();
        _ann.Note();
        var restored = _ann.Backup();
        _ann.Write(new SpaceMessages.Write(SpacePayloads.Seal));

        restored.Add();

        restored.Receive(_ann);
        Assert.Empty(restored.Equivocations);
        Assert.Contains("not final", Assert.Single(restored.Warnings), StringComparison.Ordinal);
    }

    private MemberMessages.Decide Invitation()
    {
        var link = SecretKey.Generate(SystemRandom.Instance);
        string signature = SignedStatement.Sign(AccessChange.OpeningStatement(_ann.Log.HashOf(0), Right.Write, 1), AccessChange.OpeningProtocol, link);
        return new(new AccessChange.OpenLink(link.PublicKey, new MemberSecret(link).Boxes, Right.Write, 1, signature));
    }
}
