using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

/// <summary>Entries that wait to be judged. Whoever runs the object is the test: it does what was posted, one thing after the other.</summary>
public sealed class EntryIntakeTests
{
    private readonly Queue<Action> _posted = [];
    private readonly List<string> _judged = [];
    private readonly List<TaskCompletionSource<IReadOnlyList<SignatureClaim>>> _verifying = [];

    [Fact]
    public void Incoming_entries_queued_while_their_processing_is_paused_are_processed_in_order_after_resuming()
    {
        var intake = Intake(null);
        intake.Pause();
        Add(intake, "first");
        Add(intake, "second");
        Run();
        Assert.Empty(_judged);
        Assert.False(intake.IsEmpty);
        intake.Resume();
        Run();
        Assert.Equal(["first", "second"], _judged);
        Assert.True(intake.IsEmpty);
    }

    [Fact]
    public void Unsigned_entries_do_not_overtake_entries_whose_signatures_are_being_verified()
    {
        var author = SecretKey.Generate(SystemRandom.Instance);
        var create = Entry.Make(CapabilityPayloads.Create(CapabilityType.Ours, "team", [author.PublicKey], new Dictionary<string, string[]>()), Position.Empty);
        using var journal = new MemoryJournal();
        var payloads = new PayloadStore(create.Hash, journal, 0);
        var team = new LocalObject(ReplicaStorage.Load(create.Hash, journal, payloads, TypeRegistry.BuiltIn), payloads);
        team.Judge([create]);
        var signed = payloads.PayloadOf(team.Write([new CapabilityMessages.CreateCap("write", ["creator"])], author).Last);
        var intake = Intake(team.Replica.Object);
        intake.Add([Entry.Make(signed, Position.Of(create.Hash))], () => _judged.Add("signed"));
        Run();
        Add(intake, "unsigned");
        Run();
        Assert.Empty(_judged);
        _verifying.Single().SetException(new InvalidOperationException("a browser that cannot"));
        Run();
        Assert.Equal(["signed", "unsigned"], _judged);
    }

    [Fact]
    public void The_failure_callback_of_incoming_entries_runs_once_when_processing_throws_or_their_queue_is_closed()
    {
        var intake = Intake(null);
        int told = 0;
        intake.Add([], () => throw new InvalidOperationException("the object fails"), () => told++);
        Assert.Throws<InvalidOperationException>(Run);
        Assert.Equal(1, told);
        intake.Add([], () => _judged.Add("never"), () => told++);
        intake.End();
        Run();
        Assert.Equal(2, told);
        Assert.Empty(_judged);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Incoming_entries_queued_after_a_failed_batch_are_processed_or_get_their_failure_callback_if_the_queue_closes(bool objectEnds)
    {
        var intake = Intake(null);
        intake.Add([], () => throw new InvalidOperationException("the object fails"));
        intake.Add([], () => _judged.Add("judged"), () => _judged.Add("told"));
        Assert.Throws<InvalidOperationException>(Run);
        if (objectEnds) intake.End();
        Run();
        Assert.Equal([objectEnds ? "told" : "judged"], _judged);
        Assert.True(intake.IsEmpty);
    }

    private EntryIntake Intake(ReplicatedObject? target)
    {
        EntryIntake intake = null!;
        return intake = new(() => target, () => _posted.Enqueue(() => intake.ProcessNext()), _ =>
        {
            _verifying.Add(new());
            return _verifying[^1].Task;
        }, signaturesMin: 1);
    }

    private void Add(EntryIntake intake, string name) => intake.Add([], () => _judged.Add(name));

    private void Run()
    {
        while (_posted.TryDequeue(out var next)) next();
    }
}
