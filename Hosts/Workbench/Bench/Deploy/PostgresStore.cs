using System.Text.Json;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Console;
using Npgsql;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>A new schema in a PostgreSQL database, in which the nodes of a run use Akka.Persistence.Sql.</summary>
internal sealed class PostgresStore : IJournalStore
{
    private readonly string _connectionString;
    private readonly string _schema = $"actorudp_deploy_{Guid.NewGuid():N}";

    private PostgresStore(string connectionString) => _connectionString = connectionString;

    public string Settings => $$"""
        akka.persistence.journal {{PluginOf("journal", "Journal.SqlWriteJournal")}}
        akka.persistence.snapshot-store {{PluginOf("snapshot-store", "Snapshot.SqlSnapshotStore")}}

        """;

    /// <exception cref="CommandException">The connection string is invalid, or the server refuses.</exception>
    public static async Task<IJournalStore> CreateAsync(string connectionString, CancellationToken cancelled)
    {
        var store = new PostgresStore(connectionString);
        try
        {
            await store.ExecuteAsync($"CREATE SCHEMA {store._schema}", cancelled).ConfigureAwait(false);
            return store;
        }
        catch (Exception e) when (e is NpgsqlException or ArgumentException or System.Net.Sockets.SocketException)
        {
            throw new CommandException(
                $"can't create a schema with the connection string of --postgres: {e.Message.TrimEnd('.')}; "
                    + "example: 'Host=127.0.0.1;Username=bench;Database=bench'",
                ExitCode.Failure, e);
        }
    }

    public async Task<List<Entry>> ReadAsync(CancellationToken cancelled)
    {
        await using var source = NpgsqlDataSource.Create(_connectionString);
        await using var query = source.CreateCommand(
            $"SELECT persistence_id, sequence_number, message FROM {_schema}.journal "
            + $"WHERE persistence_id LIKE '{OrderEntity.Type}%'");
        await using var reader = await query.ExecuteReaderAsync(cancelled).ConfigureAwait(false);
        List<Entry> rows = [];
        while (await reader.ReadAsync(cancelled).ConfigureAwait(false))
            rows.Add(OrderEntity.EntryOf(reader.GetString(0), reader.GetInt64(1), (byte[])reader[2]));
        return rows;
    }

    public async ValueTask DisposeAsync() =>
        await ExecuteAsync($"DROP SCHEMA {_schema} CASCADE", CancellationToken.None).ConfigureAwait(false);

    private string PluginOf(string kind, string type) => $$"""
        {
          plugin = akka.persistence.{{kind}}.sql
          auto-start-{{kind}}s = [akka.persistence.{{kind}}.sql]
          sql {
            class = "Akka.Persistence.Sql.{{type}}, Akka.Persistence.Sql"
            connection-string = {{JsonSerializer.Serialize(_connectionString)}}
            provider-name = PostgreSQL
            default.schema-name = {{_schema}}
          }
        }
        """;

    private async Task ExecuteAsync(string statement, CancellationToken cancelled)
    {
        await using var source = NpgsqlDataSource.Create(_connectionString);
        await using var command = source.CreateCommand(statement);
        await command.ExecuteNonQueryAsync(cancelled).ConfigureAwait(false);
    }
}
