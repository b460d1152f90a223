using ActorUdp.Judge;
using ActorUdp.Judge.Results;

if (args is not [Workers.Argument])
    return await JudgeCommand.RunAsync(args);
await Workers.ServeAsync();
return 0;
