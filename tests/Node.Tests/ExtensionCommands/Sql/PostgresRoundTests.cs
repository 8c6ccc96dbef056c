using Hhs.Actors.Tests;
using Npgsql;

namespace Hhs.Node.Tests.Commands.Tables;

/// <summary>Edits in PostgreSQL, where it differs from SQLite. One server serves all cases, since each takes a second to start.</summary>
public sealed class PostgresRoundTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task PostgreSQL_triggers_record_the_final_values_of_synced_columns_for_every_role_and_ignore_user_columns()
    {
        using var folder = new DataFolder();
        using var target = new SqlTarget(folder, "postgres");
        await folder.HhsAsync("import", folder.Write("people.csv", "key,name,xmin,ctid\na,Ann,1,2\nb,Bob,3,4\n"));
        await folder.HhsAsync("create", "record", "rules");
        await folder.HhsAsync("set", "rules", "color", "red");
        await folder.HhsAsync("create", "set", "tags");
        await folder.HhsAsync("create", "register", "motto");
        await folder.HhsAsync("set", "motto", "first");
        Assert.Equal(0, (await folder.HhsAsync("tables", "add", "people", "rules", "tags", "motto", "--to", target.Address, "--write")).Code);

        // A column of the user, a trigger of the user, and a session that would go around triggers.
        target.Ask("""
            alter table rules add column note text; update rules set note = 'mine';
            create function shout() returns trigger language plpgsql as $$ begin update people set name = upper(name) where key = new.key; return null; end $$;
            create trigger a_shout after insert on people for each row execute function shout();
            insert into people (key, name) values ('c', 'Cem'); drop trigger a_shout on people;
            update hhs_values set value = null;
            set session_replication_role = replica; update people set xmin_ = 7 where key = 'a'
            """);
        Assert.Equal(["on"], target.Ask("begin; set local synchronous_commit = off; update people set ctid_ = 8 where key = 'a'; show synchronous_commit; commit"));

        // A role's temporary table does not stand in for ours, and the role cannot put our function on it.
        target.Ask("create role clerk; grant select, update on people to clerk");
        target.Ask("set role clerk; create temp table hhs_edits (number serial, source text, what text, key text); update people set name = 'Bo' where key = 'b'");
        Assert.Equal(PostgresErrorCodes.InsufficientPrivilege, Assert.Throws<PostgresException>(() => target.Ask(
            "set role clerk; create temp table rules (key text); create trigger t after insert on rules for each row execute function hhs_note('key')")).SqlState);
        await folder.HhsAsync("tables");
        Assert.Equal(["Ann 7 8", "Bo 3 4", "CEM  "], await SqlTarget.HeldAsync(folder, "select name, xmin, ctid from people order by key"));
        Assert.Equal(["color red mine"], target.Ask("select * from rules; select reason from hhs_refused; select value from hhs_values where value is not null"));

        // Triggers that were off, and one that alters what we write.
        target.Ask("alter table people disable trigger all; update people set name = 'Eve' where key = 'a'; alter table people enable trigger all");
        await folder.HhsAsync("tables");
        Assert.Equal(["a Ann"], target.Ask("select key, name from hhs_refused join people using (key)"));
        target.Ask("""
            create function whisper() returns trigger language plpgsql as $$ begin new.name := lower(new.name); return new; end $$;
            create trigger whisper before insert or update on people for each row execute function whisper()
            """);
        await folder.HhsAsync("set", "people", "b", "name", "Ben");
        Assert.Contains("alters what is shown", (await folder.HhsAsync("tables")).Output, StringComparison.Ordinal);
        target.Ask("drop trigger whisper on people");

        await DeleteWhileTheRowGetsItsKeyAsync(folder, target);
        foreach (string table in (string[])["people", "rules", "tags", "motto"]) await folder.HhsAsync("tables", "drop", table, "--from", target.Address);
        Assert.Empty(target.Ask("select relname::text from pg_class where relname like 'hhs%' and relpersistence = 'p' union all select proname::text from pg_proc where proname like 'hhs%'"));
    }

    // A trigger holds the round up, so the statement begins before the round ends.
    private static async Task DeleteWhileTheRowGetsItsKeyAsync(DataFolder folder, SqlTarget target)
    {
        target.Ask("""
            insert into tags (value) values ('oops');
            create function held() returns trigger language plpgsql set lock_timeout = 0 as $$ begin perform pg_advisory_xact_lock(7); return null; end $$;
            create trigger held after delete on hhs_edits execute function held()
            """);
        using var holder = target.Open();
        SqlTarget.Ask(holder, "select pg_advisory_lock(7)");
        var round = Task.Run(() => folder.HhsAsync("tables"));
        await Eventually.Holds(() => target.Ask("select 1 from pg_locks where not granted and locktype = 'advisory'").Count == 1, "the round is held up");
        var delete = Task.Run(() => target.Ask("delete from tags where value = 'oops' returning length(key)"));
        await Eventually.Holds(() => target.Ask("select 1 from pg_locks where not granted and relation = 'hhs_edits'::regclass").Count == 1, "the delete waits");
        holder.Close();
        Assert.Equal(["44"], await delete);
        await round;
        await folder.HhsAsync("tables");
        Assert.Empty(await SqlTarget.HeldAsync(folder, "select value from tags"));
    }
}
