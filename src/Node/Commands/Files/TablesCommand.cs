using System.Data.Common;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Sql;
using Hhs.Sql.Postgres;

namespace Hhs.Node.Commands.Files;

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
        var isSure = new Option<bool>("--yes")
        {
            Description = "Confirm an unencrypted table of a private object, or taking the tables over from another node with pending edits",
        };
        var writes = new Option<bool>("--write")
        {
            Description = "Write edits of the tables back to the objects: row by row, or in a space transaction by transaction",
        };
        var refers = Options.Repeated("--refers", "TABLE.COLUMN=TABLE",
            "A column with keys of another table's rows; hhs_dangling lists the keys without a row. Repeat for more");
        var accept = Damage.AcceptOption();
        var command = new PreparedCommand("add", "Mirror objects as live tables in SQLite or PostgreSQL, which 'hhs serve' keeps up to date", Caller.Prepare)
        {
            objects, to, writes, refers, isSure, accept,
        };
        return Doing(command, (parsed, cancel) =>
        {
            string path = TargetOf(parsed, parsed.GetValue(to)!);
            if (Others.Contains(Path.GetExtension(path), StringComparer.OrdinalIgnoreCase))
                throw CommandException.BadInput($"tables are kept in a SQLite file, such as shop.db: 'hhs export' writes a {Path.GetExtension(path)} file");
            var references = parsed.GetValue(refers)!.Select(Read).ToArray();
            return AddAsync(parsed, path, parsed.GetValue(objects)!, parsed.GetValue(writes), references, parsed.GetValue(isSure),
                parsed.GetValue(accept), cancel);
        });
    }

    // These extensions are rejected, because a SQLite file with such a name would not open in a spreadsheet or another tool.
    private static readonly string[] Others = [".csv", ".tsv", ".json", ".jsonl", ".xlsx"];

    private static PreparedCommand Drop()
    {
        var table = new Argument<string>("TABLE") { Description = "The table, as 'hhs tables' shows it" };
        var from = new Option<string?>("--from")
        {
            Description = "The SQLite file, or the address of PostgreSQL", HelpName = "FILE", Required = true, CustomParser = Paths.Parse,
        };
        var command = new PreparedCommand("drop", "Remove a table from a database. Its object stays", Caller.Prepare) { table, from };
        return Doing(command, (parsed, cancel) =>
        {
            string name = parsed.GetValue(table)!;
            return InAsync(parsed, parsed.GetValue(from)!, async (files, path) =>
            {
                try
                {
                    return await files.DropAsync(path, name, cancel) ? $"{name} is no table any more"
                        : throw CommandException.NotFound($"{PostgresAddress.Shown(path)} has no table '{name}' of hhs");
                }
                catch (HhsException away) when (files.Forget(path, name))
                {
                    return $"{name} is no longer updated. Its table could not be removed: {away.Message}";
                }
            }, cancel);
        });
    }

    private static PreparedCommand Rebuild()
    {
        var file = new Argument<string>("FILE") { Description = "The SQLite file, or the address of PostgreSQL", CustomParser = Paths.Parse! };
        var command = new PreparedCommand("rebuild", "Refill the tables of a database, with columns for all current properties", Caller.Prepare) { file };
        return Doing(command, (parsed, cancel) => InAsync(parsed, parsed.GetValue(file)!, async (files, path) =>
        {
            await files.Open(path).RebuildAsync(cancel);
            var behind = (await files.Open(path).StatusAsync(cancel)).FirstOrDefault(table => !table.IsCurrent);
            return $"{PostgresAddress.Shown(path)} is {(behind is null ? "up to date" : $"filled anew. {behind.Name}: {Standing(behind)}")}";
        }, cancel));
    }

    private static PreparedCommand Check()
    {
        var file = new Argument<string>("FILE") { Description = "The SQLite file, or the address of PostgreSQL", CustomParser = Paths.Parse! };
        var repair = new Option<bool>("--repair") { Description = "Repair the rows that differ" };
        var command = new PreparedCommand("check", "Compare each row of a database's tables with its object", Caller.Prepare) { file, repair };
        return Doing(command, (parsed, cancel) => InAsync(parsed, parsed.GetValue(file)!, async (files, path) =>
        {
            string shown = PostgresAddress.Shown(path);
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
        await using var files = KeptFiles.Of(node);
        var names = new ObjectNames(node.Journal);
        var rows = new List<IReadOnlyList<string>>();
        foreach (var (path, tables) in await FollowAllAsync(files, cancel))
        {
            await WarnOfMissingAsync(context, node, tables, cancel);
            foreach (var table in tables)
            {
                if (context.Report.Json) context.Report.Write(() => Told(path, table), () => "");
                string name = names.Of(table.Object);
                rows.Add([PostgresAddress.Shown(path), table.Name, name.Length > 0 ? name : table.Object.ToString(), Standing(table)]);
            }
        }
        if (!context.Report.Json) context.Report.Table(["file", "table", "object", "state"], rows);
        return ExitCode.Ok;
    }

    private static async Task<IReadOnlyList<(string Path, IReadOnlyList<TableStatus> Tables)>> FollowAllAsync(KeptFiles files, CancellationToken cancel)
    {
        var all = new List<(string Path, IReadOnlyList<TableStatus> Tables)>();
        foreach (string path in files.Paths) all.Add((path, await files.FollowAsync(path, cancel)));
        // Update the earlier databases a second time, because edits from a later database may have changed their objects.
        for (int i = 0; i < all.Count - 1; i++)
            if (all[i].Tables.All(table => table.Trouble is null)) all[i] = (all[i].Path, await files.FollowAsync(all[i].Path, cancel));
        return all;
    }

    private static (string Table, string Column, string Target) Read(string reference)
    {
        if (reference.Split('=') is [var from, { Length: > 0 } target])
        {
            int dot = from.LastIndexOf('.');
            if (dot > 0 && dot < from.Length - 1) return (from[..dot], from[(dot + 1)..], target);
        }
        throw CommandException.BadInput($"--refers '{reference}': expected TABLE.COLUMN=TABLE, such as orders.person=people");
    }

    private static async Task<int> AddAsync(ParseResult parsed, string path, string[] objects, bool isWritten,
        (string Table, string Column, string Target)[] refers, bool isSure, bool acceptsLoss, CancellationToken cancel)
    {
        var context = new CommandContext(parsed);
        await using var node = await context.OpenOfflineAsync();
        var names = new ObjectNames(node.Journal);
        // A name that is not an object can still name an object inside a space, such as theatre_seats.
        ContentHash? IdOf(string name) => names.Find(name) ?? SqlNames.Find(node.Journal, name) ?? (name.Contains('_') ? null : names.Resolve(name));
        var chosen = objects.Select(name => (Name: name, Id: IdOf(name))).ToList();
        foreach (var (name, id) in chosen)
        {
            if (!isSure && id is { } found && (await (await node.OpenAsync(found, cancel)).StatusAsync(cancel)).IsPrivate)
            {
                throw CommandException.BadInput($"'{name}' is private, and anybody who can read {PostgresAddress.Shown(path)} would read its table: "
                    + "add --yes if you want that, or use 'hhs query', which writes nothing to the disk");
            }
        }
        if (!acceptsLoss) Damage.Check(context.Report, node.Journal, chosen.Select(each => each.Id).OfType<ContentHash>(), isAccepted: false);
        await using var files = KeptFiles.Of(node);
        try
        {
            var choices = chosen.Select(each => (TableChoice.Of(names.All.FirstOrDefault(named => named.Id == each.Id).Name ?? each.Name), each.Id));
            var added = await files.AddAsync(path, [.. choices], isWritten, refers, isSure, cancel);
            var tables = (await files.FollowAsync(path, cancel)).Where(table => added.Contains(table.Name)).ToList();
            await WarnOfMissingAsync(context, node, tables, cancel);
            foreach (var table in tables)
            {
                string stands = table.Trouble is null ? $"{table.Name} is a table of {PostgresAddress.Shown(path)}" : $"{table.Name}: {table.Trouble}";
                context.Report.Write(() => Told(path, table), () => stands);
            }
        }
        catch (Exception failure) when (failure is HhsException or DbException)
        {
            throw Refusal(path, failure);
        }
        return ExitCode.Ok;
    }

    // Tables with an error are skipped, because their object may not exist.
    private static async Task WarnOfMissingAsync(CommandContext context, HhsNode node, IEnumerable<TableStatus> tables, CancellationToken cancel)
    {
        foreach (var table in tables.Where(table => table is { Trouble: null, IsCurrent: true }).DistinctBy(table => table.Object))
        {
            var status = await (await node.OpenAsync(table.Object, cancel)).StatusAsync(cancel);
            await MissingData.WarnAsync(context.Report, node.Keeper.Home, status, table.Name, "in the table");
            Damage.Warn(context.Report, node.Journal, status.Id);
        }
    }

    private static string Standing(TableStatus table)
    {
        var said = new List<string>();
        if (table.Trouble is { } trouble) said.Add(trouble);
        else if (table.IsCurrent) said.Add("up to date");
        else if (table.Waiting == 0) said.Add("behind its object");
        if (table.Waiting > 0 && !table.IsCurrent) said.Add(table.Waiting == 1 ? "1 edit waits" : $"{table.Waiting} edits wait");
        if (table.Refused > 0) said.Add($"{table.Refused} edits were refused: select * from hhs_refused");
        return string.Join("; ", said);
    }

    private static JsonObject Told(string path, TableStatus table) => new()
    {
        ["file"] = PostgresAddress.Shown(path), ["table"] = table.Name, ["object"] = table.Object.ToString(),
        ["trouble"] = table.Trouble, ["refused"] = table.Refused, ["waiting"] = table.Waiting, ["current"] = table.IsCurrent,
    };

    private static CommandException Refusal(string path, Exception failure) => failure is DbException
        ? new(ExitCode.Store, $"{PostgresAddress.Shown(path)}: {NodeTables.WordsOf(path, failure)}") : CommandException.BadInput(failure.Message);

    private static async Task<int> InAsync(ParseResult parsed, string target, Func<KeptFiles, string, Task<string>> work, CancellationToken cancel)
    {
        var (path, context) = (TargetOf(parsed, target), new CommandContext(parsed));
        await using var node = await context.OpenOfflineAsync();
        await using var files = KeptFiles.Of(node);
        try
        {
            string done = await files.WithAsync(path, known => work(files, known), cancel)
                ?? throw CommandException.NotFound($"{PostgresAddress.Shown(path)} has no tables of hhs: 'hhs tables' lists the databases that have some");
            context.Report.Write(() => new JsonObject { ["done"] = done }, () => done);
            var damaged = node.Journal.Quarantine.Select(record => record.ObjectId).Distinct();
            Damage.Warn(context.Report, node.Journal, damaged.Where(id => files.TablesOf(id).Count > 0));
            return ExitCode.Ok;
        }
        catch (Exception failure) when (failure is HhsException or DbException)
        {
            throw Refusal(path, failure);
        }
    }

    private static string TargetOf(ParseResult parsed, string target) => PostgresAddress.IsOne(target) ? target : Caller.PathOf(parsed, target);

    private static PreparedCommand Doing(PreparedCommand command, Func<ParseResult, CancellationToken, Task<int>> run)
    {
        Caller.AddTo(command);
        command.SetAction(run);
        return command;
    }
}
