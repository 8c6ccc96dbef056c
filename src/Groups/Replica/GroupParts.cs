namespace Hhs.Groups;

/// <summary>Builds the components of a <see cref="GroupReplica"/>, each after those that it uses.</summary>
internal sealed class GroupParts
{
    public GroupParts(GroupLogs logs, IWriteObserver observer, GroupEnvironment environment)
    {
        (Logs, Environment) = (logs, environment);
        Own = new(logs, environment);
        Secrets = new(logs, Own);
        Seeds = new(logs, Secrets, environment);
        Loader = new(logs, Own, Seeds);
        Bases = new(logs, Loader);
        Reader = new(logs, Seeds, Loader, Bases);
        Doubts = new(logs, Own);
        Clock = new(logs.Diary, Own, Reader, environment);

        Review = new(logs, observer);
        Outbox = new(logs, Own, Review, observer, environment);
        PendingWrites = new(logs, Own, Outbox, observer);
        Undone = new(logs, Own, Seeds, Loader, Reader, Review, observer);
        Wishes = new(logs, Own, environment);
        Joining = new(logs, Own, Wishes);
        Welcomer = new(logs, Own, Secrets, Seeds, Loader);
        BaseWriter = new(logs, Own, Seeds, Loader, Bases);
        Duties = new(logs, Own, Seeds, Reader, Welcomer, BaseWriter, environment);
        ActiveDevices = new(logs);
        Wait = new(logs, Own, ActiveDevices, environment);
        Sealer = new(logs, Own, environment);
        Lines = new(logs, Own, Doubts, new(logs, Own, Doubts), Joining, Sealer);
        Takeovers = new(logs, Reader, Lines, environment);

        Holdings = new(logs, Own, Loader);
        SeenAttachments = new(logs, Reader, Outbox, environment);
        NamedAttachments = new(logs, Holdings, ActiveDevices, environment);
        AttachmentSync = new(logs, Own, Reader, Outbox, SeenAttachments, NamedAttachments, environment);
        Proofs = new(logs, Own, Joining);
        Sync = new(logs, Own, Proofs, Holdings, Lines, AttachmentSync, ActiveDevices, Wait, environment);
        Apartness = new(logs, Own, Reader, Loader, Holdings, Lines, Sync);
        Push = new(logs, Own, Holdings, Sync, Sealer, environment);
        Renewal = new(logs, Own, Reader, Loader, BaseWriter, environment);
        Forget = new(logs, Own, Reader, Outbox, BaseWriter);
        var verdicts = new OwnVerdicts(logs, Own, Seeds, Reader, Review, Outbox);
        Dropper = new(logs, Own, Holdings, new(logs, Seeds, Loader, Bases, Reader, Review, Undone, verdicts), environment);
        AttachmentEraser = new(logs, Own, Reader, Dropper, SeenAttachments, NamedAttachments, ActiveDevices, environment);
    }

    public GroupLogs Logs { get; }

    public GroupEnvironment Environment { get; }

    public OwnKeys Own { get; }

    public ReceivedSecrets Secrets { get; }

    public ChapterSeeds Seeds { get; }

    public BaseLoader Loader { get; }

    public BaseChecker Bases { get; }

    public GroupReader Reader { get; }

    public Doubts Doubts { get; }

    public ClockWatch Clock { get; }

    public Review Review { get; }

    public Outbox Outbox { get; }

    public PendingWrites PendingWrites { get; }

    public UndoneWrites Undone { get; }

    public Wishes Wishes { get; }

    public Joining Joining { get; }

    public Welcomer Welcomer { get; }

    public BaseWriter BaseWriter { get; }

    public Duties Duties { get; }

    public RestoreWait Wait { get; }

    public GroupSealer Sealer { get; }

    public LineChooser Lines { get; }

    public TakeoverWriter Takeovers { get; }

    public Holdings Holdings { get; }

    public ActiveDevices ActiveDevices { get; }

    public SeenAttachments SeenAttachments { get; }

    public NamedAttachments NamedAttachments { get; }

    public AttachmentSync AttachmentSync { get; }

    public OwnProofs Proofs { get; }

    public GroupSync Sync { get; }

    public Apartness Apartness { get; }

    public GroupPush Push { get; }

    public BaseRenewal Renewal { get; }

    public ForgetRequest Forget { get; }

    public Dropper Dropper { get; }

    public AttachmentEraser AttachmentEraser { get; }
}
