using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>An owner's recovery phrase appoints the sealer of a space with rules. All tests run on one thread, without a clock.</summary>
public sealed class AppointmentTests
{
    private readonly SealingDevice _ann = SealingDevice.Founder(tipsMax: 4);

    [Fact]
    public void The_appointed_device_takes_over_and_the_former_sealer_stops()
    {
        var bob = _ann.Add();
        _ann.ReportSynced();
        bob.ReportSynced();
        var early = _ann.Note();
        _ann.Write(Appoint(bob.Key));
        Assert.True(_ann.IsFinal(early));

        var late = _ann.Note();
        Assert.Equal(0, _ann.Idle());
        bob.Receive(_ann);
        Assert.Equal(1, bob.Idle());
        _ann.Receive(bob);
        Assert.True(_ann.IsFinal(late));
        Assert.Equal((bob.Person, true), (bob.Sealer.Person.ToString(), bob.Sealer.IsThisDevice));
    }

    [Fact]
    public void An_appointment_needs_the_phrase_of_an_owner()
    {
        var bob = _ann.Add(Right.Manage);
        Assert.Contains("recovery phrase of an owner", bob.Refusal(new SealMessages.Appoint("") { By = bob.Phrase }), StringComparison.Ordinal);
        Assert.Contains("recovery phrase of an owner", _ann.Refusal(new SealMessages.Appoint("")), StringComparison.Ordinal);
        bob.Write(Appoint(""));
        Assert.True(bob.Sealer.IsThisDevice);
    }

    [Fact]
    public void Only_a_device_that_may_write_can_be_appointed()
    {
        var (reader, removed) = (_ann.Add(Right.Read), _ann.Add());
        _ann.Write(new LinkMessages.SendAway(removed.Person));
        string unknown = SecretKey.Generate(SystemRandom.Instance).KeyId.ToString();
        int entries = _ann.Log.Count;
        Assert.Contains("it may not write", _ann.Refusal(Appoint(reader.Key)), StringComparison.Ordinal);
        Assert.Contains("not a device of a member", _ann.Refusal(Appoint(removed.Key)), StringComparison.Ordinal);
        Assert.Contains("not a device of a member", _ann.Refusal(Appoint(unknown)), StringComparison.Ordinal);
        Assert.Contains($"is a person: appoint one of this person's devices ({_ann.Key})", _ann.Refusal(Appoint(_ann.Person)), StringComparison.Ordinal);
        Assert.Equal(entries, _ann.Log.Count);
    }

    [Fact]
    public void A_removed_sealer_stops_sealing_and_its_successor_keeps_what_was_final()
    {
        var bob = _ann.Add();
        _ann.Write(Appoint(bob.Key));
        bob.Receive(_ann);
        bob.ReportSynced();
        var early = bob.Note();
        bob.Idle();
        _ann.Receive(bob);
        _ann.Write(new LinkMessages.SendAway(bob.Person));
        var late = _ann.Note();
        Assert.False(_ann.Sealer.MayWrite);

        bob.Note();
        bob.Receive(_ann);
        Assert.Equal(0, bob.Idle());
        Assert.Contains(MessageHints.AppointSealer, bob.Refusal(new SpaceMessages.Write(SpacePayloads.Seal)), StringComparison.Ordinal);
        _ann.Write(Appoint(""));
        Assert.True(_ann.IsFinal(early) && _ann.IsFinal(late) && _ann.Sealer.MayWrite);
    }

    [Fact]
    public void Among_too_many_heads_an_appointment_follows_the_latest_seal()
    {
        var (bob, carol) = (_ann.Add(), _ann.Add());
        _ann.Write(Appoint(bob.Key));
        for (var start = carol.Log.Frontier; carol.Log.Frontier.Count < 10;) carol.Note(start);
        bob.Receive(_ann);
        var note = bob.Note();
        bob.Write(new SpaceMessages.Write(SpacePayloads.Seal));
        _ann.Receive(carol);
        _ann.Receive(bob);

        _ann.Write(Appoint(""));
        Assert.True(_ann.IsFinal(note));
        _ann.ReportSynced();
        _ann.Idle();
        Assert.Equal(0, _ann.Sealer.Unsealed);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_appointment_is_readable_although_a_reader_has_made_a_key_that_only_some_can_open(bool opensOnAnnsDevice)
    {
        var (bob, eve) = (_ann.Add(), _ann.Add(Right.Read));
        _ann.Receive(KeyOnlyFor(eve, opensOnAnnsDevice ? [_ann.Person, _ann.Key] : [_ann.Person]));

        _ann.Write(Appoint(bob.Key));

        bob.Receive(_ann);
        bob.ReportSynced();
        var note = bob.Note();
        bob.Idle();
        Assert.True(bob.IsFinal(note));
    }

    [Fact]
    public void The_text_of_the_command_does_not_show_the_phrase() =>
        Assert.Equal($"Appoint {{ Device = x, By = {typeof(MemberSecret)} }}", Appoint("x").ToString());

    // All other readers get a box with a wrong key.
    private static Entry KeyOnlyFor(SealingDevice maker, string[] holders)
    {
        var (obj, own, salt) = (maker.Machine.Local.Members!.Outer, maker.Keys.First, ContentHash.Of("salt"u8));
        byte[] seed = own.Derive("seed", salt.ToBytes());
        var name = Keyring.NameOf(seed, own.Id, salt);
        var boxes = KeyRecipient.At(obj, maker.Log.FrontierVersion)
            .SelectMany(reader => KeyBox.CreateLong(own, salt, reader, holders.Contains($"{reader.Id}") ? seed : new byte[32], name, obj.Id));
        var keys = new EpochKeys(name, new Dictionary<ContentHash, ContentHash>(), null, [], [.. boxes]);
        var payload = Literal.Map.Of(("action", "seal"), ("salt", $"{salt}"), ("keys", keys.ToLiteral()));
        return Entry.Make(BoundSignature.Sign(payload, own.Signing, obj.Scope, obj.TypeId, maker.Log.Frontier), maker.Log.Frontier);
    }

    private SealMessages.Appoint Appoint(string device) => new(device) { By = _ann.Phrase };
}
