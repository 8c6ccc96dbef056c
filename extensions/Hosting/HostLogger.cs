using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors;
using Microsoft.Extensions.Logging;
using LogLevel = Akka.Event.LogLevel;

namespace Hhs.Hosting;

/// <summary>Forwards Akka's log events to the host's logging. The category of each event is the class that logged it.</summary>
internal sealed class HostLogger : HandlerActor
{
    public HostLogger()
    {
        var loggers = Context.System.Settings.Setup.Get<Setup>().Value.Loggers;
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(e =>
            loggers.CreateLogger(e.LogClass).Log(LevelOf(e), default, StderrLogger.EscapeControls($"{e.Message}"), e.Cause, (text, _) => text));
    }

    /// <summary>The actor system setup that carries the host's logger factory.</summary>
    public sealed class Setup(ILoggerFactory loggers) : Akka.Actor.Setup.Setup
    {
        public ILoggerFactory Loggers => loggers;
    }

    /// <summary>
    /// The Akka configuration that installs this logger and leaves shutdown to the .NET host.
    /// It enables all log levels, because the host's logging does the filtering.
    /// </summary>
    public static readonly Config Config = ConfigurationFactory.ParseString(
        $"""
        akka.loggers = ["{typeof(HostLogger).AssemblyQualifiedName}"]
        akka.loglevel = DEBUG
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        """);

    private static Microsoft.Extensions.Logging.LogLevel LevelOf(LogEvent e) => e.LogLevel() switch
    {
        // Akka's own info messages are about its startup and shutdown, so they are lowered to debug.
        LogLevel.InfoLevel when e.LogClass.FullName!.StartsWith("Akka.", StringComparison.Ordinal) => Microsoft.Extensions.Logging.LogLevel.Debug,
        LogLevel.DebugLevel => Microsoft.Extensions.Logging.LogLevel.Debug,
        LogLevel.InfoLevel => Microsoft.Extensions.Logging.LogLevel.Information,
        LogLevel.WarningLevel => Microsoft.Extensions.Logging.LogLevel.Warning,
        _ => Microsoft.Extensions.Logging.LogLevel.Error,
    };
}
