namespace Hhs.Node;

/// <summary>The registry of all commands of <c>hhs</c>. Parsing, help and forwarding to a running node all read this table.</summary>
internal static class CommandTable
{
    /// <summary>The commands by name, in the order in which the help lists them.</summary>
    public static readonly OrderedDictionary<string, CommandKind> All = new(StringComparer.Ordinal)
    {
        ["create"] = new(CreateCommand.Make, StoreUse.Served, HelpGroup.Basics),
        ["tx"] = new(TxCommand.Make, StoreUse.Served, HelpGroup.Basics),
        ["show"] = new(ShowCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Basics),
        ["serve"] = new(() => ServeCommand.Make(Program.ResolveForwarded), StoreUse.Own, HelpGroup.Basics),
        ["share"] = new(ShareCommand.Make, StoreUse.Served, HelpGroup.Basics),
        ["join"] = new(() => JoinCommand.Make(Program.ResolveForwarded), StoreUse.Served, HelpGroup.Basics) { HandlesCancellation = true },
        ["sync"] = new(() => SyncCommand.Make(Program.ResolveForwarded), StoreUse.Served, HelpGroup.Basics) { HandlesCancellation = true },
        ["list"] = new(ListCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Basics),
        ["log"] = new(LogCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Basics),
        ["peers"] = new(PeersCommand.Make, StoreUse.Served, HelpGroup.Basics),
        ["export"] = new(ExportCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Basics) { HandlesCancellation = true },

        ["add"] = new(AddRemoveCommands.Add, StoreUse.Served, HelpGroup.Edit),
        ["remove"] = new(AddRemoveCommands.Remove, StoreUse.Served, HelpGroup.Edit),
        ["set"] = new(SetCommand.Make, StoreUse.Served, HelpGroup.Edit),
        ["clear"] = new(ClearCommand.Make, StoreUse.Served, HelpGroup.Edit),
        ["inc"] = new(IncCommand.Make, StoreUse.Served, HelpGroup.Edit),
        ["insert"] = new(InsertCommand.Make, StoreUse.Served, HelpGroup.Edit),
        ["delete"] = new(DeleteCommand.Make, StoreUse.Served, HelpGroup.Edit),
        ["move"] = new(MoveCommand.Make, StoreUse.Served, HelpGroup.Edit),
        ["do"] = new(DoCommand.Make, StoreUse.Served, HelpGroup.Edit),
        ["history"] = new(HistoryCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Edit),
        ["undo"] = new(UndoCommand.Make, StoreUse.Served, HelpGroup.Edit),
        ["conflicts"] = new(ConflictCommands.Conflicts, StoreUse.ServedOrCopy, HelpGroup.Edit),
        ["resolve"] = new(ConflictCommands.Resolve, StoreUse.Served, HelpGroup.Edit),

        ["import"] = new(ImportCommand.Make, StoreUse.Served, HelpGroup.Files) { HandlesCancellation = true },
        ["attachments"] = new(AttachmentsCommand.Make, StoreUse.Served, HelpGroup.Files),
        ["fetch"] = new(() => FetchCommand.Make(Program.ResolveForwarded), StoreUse.Served, HelpGroup.Files) { HandlesCancellation = true },
        ["query"] = new(QueryCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Files),
        ["tables"] = new(TablesCommand.Make, StoreUse.Served, HelpGroup.Files),
        ["rename"] = new(RenameCommand.Make, StoreUse.Served, HelpGroup.Files),
        ["drop"] = new(DropCommand.Make, StoreUse.Served, HelpGroup.Files),
        ["backup"] = new(BackupCommands.Backup, StoreUse.Own, HelpGroup.Files),
        ["restore"] = new(BackupCommands.Restore, StoreUse.Own, HelpGroup.Files),
        ["verify"] = new(VerifyCommand.Make, StoreUse.Own, HelpGroup.Files),

        ["id"] = new(IdCommand.Make, StoreUse.Served, HelpGroup.Private) { CanForward = IdCommand.NeedsStore },
        ["members"] = new(MembersCommand.Make, StoreUse.Served, HelpGroup.Private),
        ["device"] = new(DeviceCommand.Make, StoreUse.Served, HelpGroup.Private),

        ["group"] = new(GroupCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Spaces) { Writes = GroupResumeCommand.IsRequested },
        ["member"] = new(MemberCommand.Make, StoreUse.Served, HelpGroup.Spaces),
        ["rules"] = new(RulesCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Spaces) { CanForward = RulesCommand.NeedsStore, Writes = RulesCommand.Writes },
        ["review"] = new(ReviewCommand.Make, StoreUse.Served, HelpGroup.Spaces),
        ["explain"] = new(ExplainCommand.Make, StoreUse.ServedOrCopy, HelpGroup.Spaces),
        ["seal"] = new(SealCommand.Make, StoreUse.Served, HelpGroup.Spaces),

        ["permissions"] = new(PermissionCommands.Make, StoreUse.Served, HelpGroup.Network),
        ["offer"] = new(OfferCommand.Make, StoreUse.Served, HelpGroup.Network),
        ["block"] = new(BlockCommands.Block, StoreUse.Served, HelpGroup.Network),
        ["unblock"] = new(BlockCommands.Unblock, StoreUse.Served, HelpGroup.Network),
        ["claim"] = new(ClaimCommand.Make, StoreUse.Served, HelpGroup.Network),

        ["relay"] = new(() => RelayCommand.Make(Program.ResolveForwarded), StoreUse.ServedOrCopy, HelpGroup.Servers)
        {
            CanForward = RelayCommand.IsSubcommand, Writes = RelayWaitCommands.Writes,
        },
        ["tracker"] = new(TrackerCommand.Make, StoreUse.Own, HelpGroup.Servers),
        ["cluster"] = new(ClusterCommands.Make, StoreUse.Served, HelpGroup.Servers),
        ["top"] = new(TopCommand.Make, StoreUse.Served, HelpGroup.Servers) { HandlesCancellation = true, DrawsLocally = TopCommand.IsLive },
        ["actors"] = new(ActorsCommand.Make, StoreUse.Served, HelpGroup.Servers),

        ["demo"] = new(DemoCommand.Make, StoreUse.Own, HelpGroup.Demos),
        ["playground"] = new(PlaygroundCommand.Make, StoreUse.Own, HelpGroup.Demos),

        ["help"] = new(HelpScreens.Make, StoreUse.Own, HelpGroup.None),
        [DemoNodeCommand.Name] = new(() => DemoNodeCommand.Make(Program.ExecuteAsync), StoreUse.Own, HelpGroup.None),
        [DemoHelperCommand.Name] = new(DemoHelperCommand.Make, StoreUse.Served, HelpGroup.None),
    };
}
