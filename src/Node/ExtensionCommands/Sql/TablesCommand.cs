using System.Data.Common;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Sql;

namespace Hhs.Node;

/// <c>hhs tables</c>: mirrors objects as tables in SQLite or PostgreSQL, which <c>hhs serve</c> keeps up to date.
internal static class TablesCommand
{
    public static Command Make()
    {
        var command = new Command("tables", "List the live SQL tables of your objects, and update them");
        command.SetAction((parsed, cancel) => ShowAsync(new(parsed), cancel));

        command.Subcommands.Add(Add());
        command.Subcommands.Add(Drop());
        command.Subcommands.Add(Rebuild());
        command.Subcommands.Add(Check());
        return command;
    }

    private static PreparedCommand Add()
    {
        var objects = new Argument<string[]>("OBJECT")
        {
            Description = "Name, id, or the first 6 or more characters of an id", Arity = ArgumentArity.OneOrMore,
        };
        var to = new Option<string?>("--to")
        {
            Description = "The SQLite file, which is created if needed; or a PostgreSQL database: postgresql://USER@HOST/DATABASE",
            HelpName = "FILE", Required = true, CustomParser = Paths.Parse,
        };
        var isConfirmed = new Option<bool>("--yes")
        {
            Description = "Confirm an unencrypted table of a private object, or taking the tables over from another node with pending edits",
        };
        var writes = new Option<bool>("--write")
        {
            Description = "Write edits of the tables back to the objects: row by row, or in a space transaction by transaction",
        };
        var refers = Options.Repeated("--refers", "TABLE.COLUMN=TABLE",
            "A column with keys of another table's rows; hhs_dangling lists the keys without a row. Repeat for more");
        var accept = DamageCheck.AcceptOption();
        var command = new PreparedCommand("add", "Mirror objects as live tables in SQLite or PostgreSQL, which 'hhs serve' keeps up to date",
            CallerContext.Prepare)
        {
            objects, to, writes, refers, isConfirmed, accept,
        };
        return WithAction(command, (parsed, cancel) =>
        {
            string path = TargetOf(parsed, parsed.GetValue(to)!);
            if (NonDatabaseExtensions.Contains(Path.GetExtension(path), StringComparer.OrdinalIgnoreCase))
                throw CommandException.BadInput($"tables are kept in a SQLite file, such as shop.db: 'hhs export' writes a {Path.GetExtension(path)} file");
            var references = parsed.GetValue(refers)!.Select(ParseReference).ToArray();
            return AddAsync(parsed, path, parsed.GetValue(objects)!, parsed.GetValue(writes), references, parsed.GetValue(isConfirmed),
                parsed.GetValue(accept), cancel);
        });
    }

    // These extensions are refused for the SQLite file.
    // They suggest another format, so the user would expect a spreadsheet or a similar tool to open the file.
    private static readonly string[] NonDatabaseExtensions = [".csv", ".tsv", ".json", ".jsonl", ".xlsx"];

    private static PreparedCommand Drop()
    {
        var table = new Argument<string>("TABLE") { Description = "The table, as 'hhs tables' shows it" };
        var from = new Option<string?>("--from")
        {
            Description = "The SQLite file, or the address of PostgreSQL", HelpName = "FILE", Required = true, CustomParser = Paths.Parse,
        };
        var command = new PreparedCommand("drop", "Remove a table from a database. Its object stays", CallerContext.Prepare) { table, from };
        return WithAction(command, (parsed, cancel) =>
        {
            string name = parsed.GetValue(table)!;
            return RunOnDatabaseAsync(parsed, parsed.GetValue(from)!, async (files, path) =>
            {
                try
                {
                    return await files.DropAsync(path, name, cancel) ? $"{name} is no table any more"
                        : throw CommandException.NotFound($"{PostgresAddress.Redact(path)} has no table '{name}' of hhs");
                }
                catch (HhsException unreachable) when (files.Unregister(path, name))
                {
                    throw new CommandException(ExitCode.Failed, $"{name} is no longer updated. Its table could not be removed: {unreachable.Message}");
                }
            }, cancel);
        });
    }

    private static PreparedCommand Rebuild()
    {
        var file = new Argument<string>("FILE") { Description = "The SQLite file, or the address of PostgreSQL", CustomParser = Paths.Parse! };
        var command = new PreparedCommand("rebuild", "Refill the tables of a database, with columns for all current properties",
            CallerContext.Prepare) { file };
        return WithAction(command, (parsed, cancel) => RunOnDatabaseAsync(parsed, parsed.GetValue(file)!, async (files, path) =>
        {
            await files.Open(path).RebuildAsync(cancel);
            var behind = (await files.Open(path).StatusAsync(cancel)).FirstOrDefault(table => !table.IsCurrent);
            return $"{PostgresAddress.Redact(path)} is {(behind is null ? "up to date" : $"filled anew. {behind.Name}: {DescribeState(behind)}")}";
        }, cancel));
    }

    private static PreparedCommand Check()
    {
        var file = new Argument<string>("FILE") { Description = "The SQLite file, or the address of PostgreSQL", CustomParser = Paths.Parse! };
        var repair = new Option<bool>("--repair") { Description = "Repair the rows that differ" };
        var command = new PreparedCommand("check", "Compare each row of a database's tables with its object", CallerContext.Prepare) { file, repair };
        return WithAction(command, (parsed, cancel) => RunOnDatabaseAsync(parsed, parsed.GetValue(file)!, async (files, path) =>
        {
            string shown = PostgresAddress.Redact(path);
            bool isRepaired = parsed.GetValue(repair);
            var differ = (await files.Open(path).CheckAsync(isRepaired, cancel)).Where(table => table.Rows > 0).ToList();
            if (differ.Count == 0) return $"{shown} shows what its objects hold";
            string rows = string.Join(", ", differ.Select(table => $"{table.Table} ({table.Rows})"));
            return isRepaired ? $"rows that were put right: {rows}"
                : throw new CommandException(ExitCode.Failed, $"rows of {shown} that differ from their objects: {rows}. --repair repairs them");
        }, cancel));
    }

    private static async Task<int> ShowAsync(CommandContext context, CancellationToken cancel)
    {
        await using var node = await context.OpenOfflineAsync();
        await using var files = RegisteredDatabases.Of(node);
        var names = new ObjectNames(node.Journal);
        var rows = new List<IReadOnlyList<string>>();
        var databases = await FollowAllAsync(files, cancel);
        foreach (var (path, tables) in databases)
        {
            await WarnOfMissingAsync(context, node, tables, cancel);
            foreach (var table in tables)
            {
                if (context.Report.Json) context.Report.Write(() => ToJson(path, table), () => "");
                string name = names.Of(table.Object);
                rows.Add([PostgresAddress.Redact(path), table.Name, name.Length > 0 ? name : table.Object.ToString(), DescribeState(table)]);
            }
        }
        if (!context.Report.Json) context.Report.Table(["file", "table", "object", "state"], rows);
        return RequireAllDone(files, databases.SelectMany(database => database.Tables));
    }

    private static int RequireAllDone(RegisteredDatabases files, IEnumerable<TableStatus> tables)
    {
        if (tables.FirstOrDefault(table => table.Trouble is not null) is { } failed)
            throw new CommandException(ExitCode.Failed, $"the table {failed.Name} is not up to date: {failed.Trouble}");
        if (files.RefusedEdits == 0) return ExitCode.Ok;
        throw new CommandException(ExitCode.Failed, $"refused edits: {files.RefusedEdits}. Their rows are restored, and hhs_refused has the reasons");
    }

    private static async Task<IReadOnlyList<(string Path, IReadOnlyList<TableStatus> Tables)>> FollowAllAsync(RegisteredDatabases files,
        CancellationToken cancel)
    {
        var all = new List<(string Path, IReadOnlyList<TableStatus> Tables)>();
        foreach (string path in files.Paths) all.Add((path, await files.SyncAsync(path, cancel)));
        // Syncing a database also writes the edits in its tables back to the objects.
        // A database that was synced earlier may mirror the same objects, and is now out of date. So sync all but the last database again.
        for (int i = 0; i < all.Count - 1; i++)
            if (all[i].Tables.All(table => table.Trouble is null)) all[i] = (all[i].Path, await files.SyncAsync(all[i].Path, cancel));
        return all;
    }

    private static (string Table, string Column, string Target) ParseReference(string reference)
    {
        if (reference.Split('=') is [var from, { Length: > 0 } target])
        {
            int dot = from.LastIndexOf('.');
            if (dot > 0 && dot < from.Length - 1) return (from[..dot], from[(dot + 1)..], target);
        }
        throw CommandException.BadInput($"--refers '{reference}': expected TABLE.COLUMN=TABLE, such as orders.person=people");
    }

    private static async Task<int> AddAsync(ParseResult parsed, string path, string[] objects, bool writesBack,
        (string Table, string Column, string Target)[] refers, bool isConfirmed, bool acceptsLoss, CancellationToken cancel)
    {
        var context = new CommandContext(parsed);
        await using var node = await context.OpenOfflineAsync();
        var names = new ObjectNames(node.Journal);
        // Returns null for an unknown name that contains '_'. Such a name can mean SPACE_OBJECT, an object inside a space, such as theatre_seats.
        ContentHash? IdOf(string name) => names.Find(name) ?? SqlNames.Find(node.Journal, name) ?? (name.Contains('_') ? null : names.Resolve(name));
        var chosen = objects.Select(name => (Name: name, Id: IdOf(name))).ToList();
        var choices = new List<(TableChoice, ContentHash?)>();
        foreach (var (name, id) in chosen)
        {
            if (id is { } stored) NotForGroups.Tables.Check(node.Journal, stored);
            bool isPrivate = id is { } found && (await (await node.OpenAsync(found, cancel)).StatusAsync(cancel)).IsPrivate;
            var choice = TableChoice.Of(names.All.FirstOrDefault(named => named.Id == id).Name ?? name);
            choices.Add((isConfirmed && (isPrivate || id is null) ? choice.AllowPrivate() : choice, id));
            if (isPrivate && !isConfirmed)
            {
                throw CommandException.BadInput($"'{name}' is private, and anybody who can read {PostgresAddress.Redact(path)} would read its table: "
                    + "add --yes if you want that, or use 'hhs query', which writes nothing to the disk");
            }
        }
        if (!acceptsLoss) DamageCheck.Check(context.Report, node.Journal, chosen.Select(each => each.Id).OfType<ContentHash>(), isAccepted: false);
        await using var files = RegisteredDatabases.Of(node);
        try
        {
            var added = await files.AddAsync(path, choices, writesBack, refers, isConfirmed, cancel);
            var tables = (await files.SyncAsync(path, cancel)).Where(table => added.Contains(table.Name)).ToList();
            await WarnOfMissingAsync(context, node, tables, cancel);
            foreach (var table in tables)
            {
                string message = table.Trouble is null ? $"{table.Name} is a table of {PostgresAddress.Redact(path)}" : $"{table.Name}: {table.Trouble}";
                context.Report.Write(() => ToJson(path, table), () => message);
            }
            return RequireAllDone(files, tables);
        }
        catch (Exception failure) when (failure is HhsException or DbException)
        {
            throw Refusal(path, failure);
        }
    }

    // Warns for each table whose object is incomplete on this device, or has damaged entries.
    // Tables that report an error are skipped, because their object may not exist.
    private static async Task WarnOfMissingAsync(CommandContext context, HhsNode node, IEnumerable<TableStatus> tables, CancellationToken cancel)
    {
        foreach (var table in tables.Where(table => table is { Trouble: null, IsCurrent: true }).DistinctBy(table => table.Object))
        {
            var status = await (await node.OpenAsync(table.Object, cancel)).StatusAsync(cancel);
            await MissingData.WarnAsync(context.Report, node.PrivateIndex.Home, status, table.Name, "in the table");
            DamageCheck.Warn(context.Report, node.Journal, status.Id);
        }
    }

    private static string DescribeState(TableStatus table)
    {
        var phrases = new List<string>();
        if (table.Trouble is { } error) phrases.Add(error);
        else if (table.IsCurrent) phrases.Add("up to date");
        else if (table.Waiting == 0) phrases.Add("behind its object");
        if (table.Waiting > 0 && !table.IsCurrent) phrases.Add(table.Waiting == 1 ? "1 edit waits" : $"{table.Waiting} edits wait");
        if (table.Refused > 0) phrases.Add($"{table.Refused} edits were refused: select * from hhs_refused");
        return string.Join("; ", phrases);
    }

    private static JsonObject ToJson(string path, TableStatus table) => new()
    {
        ["file"] = PostgresAddress.Redact(path), ["table"] = table.Name, ["object"] = table.Object.ToString(),
        ["trouble"] = table.Trouble, ["refused"] = table.Refused, ["waiting"] = table.Waiting, ["current"] = table.IsCurrent,
    };

    private static CommandException Refusal(string path, Exception failure) => failure is DbException
        ? new(ExitCode.Store, $"{PostgresAddress.Redact(path)}: {NodeTables.DescribeError(path, failure)}") : CommandException.BadInput(failure.Message);

    private static async Task<int> RunOnDatabaseAsync(ParseResult parsed, string target, Func<RegisteredDatabases,
        string, Task<string>> work, CancellationToken cancel)
    {
        var (path, context) = (TargetOf(parsed, target), new CommandContext(parsed));
        await using var node = await context.OpenOfflineAsync();
        await using var files = RegisteredDatabases.Of(node);
        try
        {
            string done = await files.WithTablesAsync(path, known => work(files, known), cancel)
                ?? throw CommandException.NotFound($"{PostgresAddress.Redact(path)} has no tables of hhs: 'hhs tables' lists the databases that have some");
            context.Report.Write(() => new JsonObject { ["done"] = done }, () => done);
            var damaged = node.Journal.Quarantine.Select(record => record.ObjectId).Distinct();
            DamageCheck.Warn(context.Report, node.Journal, damaged.Where(id => files.TablesOf(id).Count > 0));
            return RequireAllDone(files, []);
        }
        catch (Exception failure) when (failure is HhsException or DbException)
        {
            throw Refusal(path, failure);
        }
    }

    private static string TargetOf(ParseResult parsed, string target) => PostgresAddress.IsAddress(target) ? target : CallerContext.PathOf(parsed, target);

    private static PreparedCommand WithAction(PreparedCommand command, Func<ParseResult, CancellationToken, Task<int>> run)
    {
        CallerContext.AddTo(command);
        command.SetAction(run);
        return command;
    }
}
