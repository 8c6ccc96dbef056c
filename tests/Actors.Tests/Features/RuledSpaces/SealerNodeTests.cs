using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Ruled;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>The calls of a node that concern the sealer of a space with rules. The nodes have no peers, so they never seal by themselves.</summary>
public sealed class SealerNodeTests : IAsyncLifetime
{
    private readonly Devices _devices = new();
    private HhsNode _ann = null!;
    private ObjectHandle _space = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _ann = await _devices.NewAsync();
        _space = await _ann.Objects.CreateAsync(new ObjectsProtocol.Create(RuledPayloads.Create("seed", SealingDevice.Rules)) { IsPrivate = true }, Cancel);
        new LocalNames(_ann.Journal).Assign("town", _space.Id);
    }

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task Removing_or_demoting_the_sealers_person_warns_that_another_sealer_must_be_appointed(bool isDemoted)
    {
        var (bob, carol) = (await _devices.MemberAsync(_ann, _space.Id), await _devices.MemberAsync(_ann, _space.Id));
        await _space.AppointSealerAsync(null, bob.KeyId, Cancel);
        var warnings = new List<string>();
        await new MembershipEditor(_space) { Warn = warnings.Add }.RemoveAsync(carol.KeyId, Cancel);
        Assert.Empty(warnings);

        var log = new LogProbe(_ann.System);
        await (isDemoted ? _space.SetMemberRightAsync(bob.KeyId, MemberRight.Read, Cancel) : _space.RemoveMemberAsync(bob.KeyId, Cancel));
        await log.Says(MessageHints.AppointSealer);
        Assert.Equal(new SealerStatus(bob.KeyId, Devices.PersonOf(bob), IsThisDevice: false, MayWrite: false, Unsealed: 0), await _space.SealerAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_phrase_appoints_a_new_laptop_after_the_lost_sealer_was_removed()
    {
        string words = await Devices.WriteDownAsync(_ann);
        var note = await NoteAsync(_space, "note");
        var laptop = await _devices.NewAsync(_ann, words);
        var log = new LogProbe(laptop.System);
        await laptop.Devices.RemoveAsync(words, _ann.KeyId, Cancel);
        await log.Says(MessageHints.AppointSealer);

        var space = new SpaceHandle(await laptop.OpenAsync(_space.Id, Cancel), null);
        await Assert.ThrowsAsync<HhsException>(() => space.SealAsync(Cancel));
        var withoutPhrase = await Assert.ThrowsAsync<HhsException>(() => space.Object.AppointSealerAsync(null, null, Cancel));
        Assert.Contains("not stored on this device", withoutPhrase.Message, StringComparison.Ordinal);
        await space.Object.AppointSealerAsync(words, null, Cancel);
        Assert.True((await space.ExplainAsync(note, Cancel)).IsFinal);
        var next = await NoteAsync(space.Object, "next");
        await space.SealAsync(Cancel);
        Assert.True((await space.ExplainAsync(next, Cancel)).IsFinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Contradicting_seals_are_logged_with_advice_for_a_space_with_rules()
    {
        await using var bob = await HhsNode.StartAsync(new());   // Only a node that could have peers looks for contradictions.
        await _space.AddMemberAsync(await bob.Devices.CardAsync(Cancel), cancel: Cancel);
        await Devices.CarryAsync(_ann, bob, _space.Id);
        var (ofBob, log) = (await bob.OpenAsync(_space.Id, Cancel), new LogProbe(bob.System));
        await ofBob.AppointSealerAsync(await _ann.Devices.WordsAsync(Cancel), null, Cancel);
        await new SpaceHandle(_space, null).SealAsync(Cancel);
        await _space.AppointSealerAsync(null, null, Cancel);
        await Devices.CarryAsync(_ann, bob, _space.Id);
        await log.Says("two sealers were appointed at the same time");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_move_to_a_new_phrase_reports_the_space_by_name_and_moves_the_other_objects()
    {
        var diary = await Devices.TextAsync(_ann, "diary", "zebras");
        var outcomes = await _ann.Devices.UseNewWordsAsync(await _ann.Devices.NewWordsAsync(Cancel), move: true, cancel: Cancel);

        Assert.NotNull(outcomes.Single(outcome => outcome.Name == "diary").MovedTo);
        Assert.NotEqual(diary, Devices.Named(_ann, "diary"));
        var town = outcomes.Single(outcome => outcome.Name == "town");
        Assert.Null(town.MovedTo);
        Assert.Contains("a space with rules", town.Problem, StringComparison.Ordinal);
        var (note, space) = (await NoteAsync(_space, "note"), new SpaceHandle(_space, null));
        await space.SealAsync(Cancel);
        Assert.True((await space.ExplainAsync(note, Cancel)).IsFinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_history_lists_a_transaction_and_undoing_it_is_refused_by_name()
    {
        var start = (await _space.StatusAsync(Cancel)).Frontier;
        var note = await NoteAsync(_space, "note");
        var change = (await _space.HistoryAsync(cancel: Cancel))[0];
        Assert.Equal([note], change.Version);
        Assert.IsType<Model.Types.Space.SpaceDelta>(await _space.CompareAsync(start, change.Version, Cancel));
        Func<Task>[] calls = [() => _space.RevertAsync(change, Cancel), () => _space.RestoreAsync(start, Cancel), () => _space.UndoAsync([note], Cancel)];
        foreach (var call in calls) Assert.Contains("a map with rules", (await Assert.ThrowsAsync<HhsException>(call)).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Another_private_object_has_no_sealer_to_appoint()
    {
        var diary = await _ann.OpenAsync(await Devices.TextAsync(_ann, "diary", "zebras"), Cancel);
        var refused = await Assert.ThrowsAsync<HhsException>(() => diary.AppointSealerAsync(null, null, Cancel));
        Assert.Contains("only a space with rules", refused.Message, StringComparison.Ordinal);
        Assert.Null(await diary.FindSealerAsync(Cancel));
    }

    private static Task<ContentHash> NoteAsync(ObjectHandle space, string key) =>
        space.ApplyAsync(new SpaceMessages.Write(SealingDevice.NotePayload(key)), Cancel);
}
